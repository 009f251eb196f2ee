using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>
/// One run of a group on the election on a record. After the faults, the group must come to rest. Then single changes of its
/// members follow, for which the bounds on time and on moves are tight.
/// </summary>
internal sealed class GroupSimulation
{
    /// <summary>After any faults. It covers a hung work's deadline, a new seat, and the leases of several dead members.</summary>
    private static readonly TimeSpan MaxRecovery = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MaxTimeToRest = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(100);

    private readonly RecordWorld _world;
    private readonly RandomStream _random;
    private readonly GroupWorld _group;
    private readonly RecordFleet<GroupProcess> _fleet;
    private readonly PlacementChecker _placement;

    private GroupSimulation(ulong seed, Action<string>? story)
    {
        _random = RandomStream.Of(seed, "group");
        _world = new RecordWorld(seed, GroupScenario.DrawStore(_random).SometimesWithFastTakeover(seed), story);
        _group = new GroupWorld(_world, GroupScenario.Draw(_random));
        _fleet = new(_world, _random, (name, clock) => new GroupProcess(_world, _group, _group.Scenario.Layout, name, clock));
        _placement = new PlacementChecker(_world, _group);
    }

    private TimeSpan Now => _world.Scheduler.Now;

    private bool IsBroken => _group.IsBroken;

    /// <param name="seed">It decides everything.</param>
    /// <param name="story">Receives a line for each write, fault and run.</param>
    public static SimulationResult Run(ulong seed, Action<string>? story = null) => new GroupSimulation(seed, story).Run();

    private SimulationResult Run()
    {
        new GroupFaults(_world, _group, _fleet, _random).Plan();
        if (_group.HasNames) new NameFaults(_world, _group, _fleet).Plan();
        _group.RunFor(_world.Scenario.Unrest);
        _world.Narrate("the faults end");
        NameTrials? trials = _group.HasNames ? new(_world, _group, _fleet) : null;
        trials?.Recover(MaxRecovery);
        RunUntilRest(MaxRecovery);
        if (trials is null || _group.Names.Scenario.Trial == Trial.MembersChange) ChangeMembers();
        else trials.Run();
        if (_group.HasNames) new TurnTrial(_world, _group, _fleet).RunSometimes();
        return _world.Result();
    }

    private void ChangeMembers()
    {
        if (_group.Scenario.Idles) Idle();

        // Failed work can leave an imbalance for five minutes. A change of the members ends that wait.
        Change("join");
        int before = _group.Owners.Started.Count, share = Change(_random.Pick(["join", "kill", "leave"]));
        _placement.CheckMoves(_group.Owners.Started[before..], share);
    }

    private void Idle()
    {
        _group.RunFor(TimeSpan.FromMinutes(5.1));
        RunUntilRest(_group.MaxHandover);
        if (!IsBroken) _placement.CheckBalance();
        TimeSpan since = Now;
        _group.RunFor(TimeSpan.FromMinutes(5.1));
        if (_group.LastWrite > since || _group.Names.LastWrite > since)
            _world.Report("flapping", "an idle group has written a record");
    }

    /// <summary>Returns how much work the member had that is gone, or has that is new.</summary>
    private int Change(string kind)
    {
        if (IsBroken) return 0;
        if (kind == "join") _fleet.Add();
        GroupProcess member = kind == "join" ? _fleet.Current[^1] : _random.Pick(_fleet.Current);
        _world.Narrate($"change: {kind}, {member.Name}");
        int had = Load();
        TimeSpan bound = _group.MaxHandover + (kind == "kill" ? member.Lease : TimeSpan.Zero);
        // A group in which nothing has an owner waits for more members.
        if (!_group.Takers.Any()) bound = MaxRecovery;
        if (kind != "join") _fleet.Remove(member);
        if (kind == "kill") member.Kill();
        if (kind == "leave") member.Stop();
        RunUntilRest(bound);
        if (!IsBroken) _placement.CheckBalance();
        return had + Load();

        int Load() => _group.Owners.Runs.Count(run => run.Process == member && run.IsRunning);
    }

    /// <summary>Runs until the record lists exactly the living processes, all work runs, and no plan is pending.</summary>
    /// <param name="bound">How long a partition may be without running work.</param>
    private void RunUntilRest(TimeSpan bound)
    {
        TimeSpan began = Now, busy = Now;
        while (!IsBroken && Now - busy < _group.Scenario.SettleTime + _group.MaxHandover)
        {
            bool isListed = _group.State.Members.Length == _fleet.Current.Count
                && _fleet.Current.All(process => _group.State.Members.Any(member => member.Name == process.Name))
                && _group.Processes.Count(process => !process.IsDead) == _fleet.Current.Count;
            if (!_placement.CheckRunning(bound) || !isListed || _group.LastWrite > busy) busy = Now;
            if (Now - began > MaxTimeToRest)
            {
                if (isListed) _world.Report("flapping", $"the record still changes after {MaxTimeToRest.TotalSeconds} s without faults");
                else _world.Report("progress", $"a process has not joined or left after {MaxTimeToRest.TotalSeconds} s without faults");
            }

            _group.RunFor(SampleInterval);
        }
    }
}
