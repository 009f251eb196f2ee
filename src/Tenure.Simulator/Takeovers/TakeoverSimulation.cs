using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Takeovers;

/// <summary>
/// One run of the fast takeover in the election on a record. After the faults, the leader is hit by single faults, for which
/// the bounds on time always apply.
/// </summary>
internal sealed class TakeoverSimulation
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    /// <summary>A pause, a late request, a lease, and a standby's longest pause between two connections, with a margin.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(40);

    private static readonly string[] Faults = ["kill", "kill", "pause", "partition", "outage", "reset", "reset and partition"];

    private readonly RecordWorld _world;
    private readonly RandomStream _random;
    private readonly TakeoverChecker _checker;
    private readonly RecordFleet<TakeoverCandidate> _fleet;
    private readonly bool _hasFalseEvidence;

    private TakeoverSimulation(ulong seed, Action<string>? story)
    {
        _random = RandomStream.Of(seed, "takeover");
        RecordScenario scenario = new(
            Candidates: 2 + _random.Below(3),
            Notifies: _random.Chance(500),
            FaultPermille: _random.Pick([0, 0, 20, 200]),
            MaxLatency: TimeSpan.FromMilliseconds(_random.Pick([1, 20, 100])),
            DataLoss.None,
            Lease,
            Unrest: TimeSpan.FromSeconds(60))
        {
            FastTakeoverPermille = _random.Pick([1000, 1000, 700]),
        };
        _hasFalseEvidence = _random.Chance(500);
        _world = new RecordWorld(seed, scenario, story);
        _checker = new TakeoverChecker(_world);
        _fleet = new(_world, _random, (name, clock) => new TakeoverCandidate(_world, _checker, name, clock));
    }

    /// <param name="seed">It decides everything.</param>
    /// <param name="story">Receives a line for each write, fault and leadership.</param>
    public static SimulationResult Run(ulong seed, Action<string>? story = null) => new TakeoverSimulation(seed, story).Run();

    private SimulationResult Run()
    {
        string[] kinds = _hasFalseEvidence ? [.. Faults, "false evidence", "false evidence"] : Faults;
        for (int left = _random.Below(16); left > 0; left--)
        {
            _world.Scheduler.At(_random.Between(TimeSpan.Zero, _world.Scenario.Unrest), () => Inject(
                _random.Pick(kinds),
                _checker.Holder is { IsDead: false } leader && _random.Chance(600) ? leader : _random.Pick(_fleet.Current),
                _world.UntilCalm(_random.Between(TimeSpan.FromMilliseconds(50), Lease * 1.5))));
        }

        RunFor(_world.Scenario.Unrest + Calm);
        if (_hasFalseEvidence) InjectAtRest("false evidence");
        InjectAtRest("kill");
        KillNextLeaderInFirstLine();
        return _world.Result();
    }

    private void KillNextLeaderInFirstLine()
    {
        _checker.Holder?.ShallResign = true;
        _checker.WorkBegan = leader => _world.Scheduler.After(TimeSpan.Zero, () =>
        {
            _checker.WorkBegan = null;
            if (leader.Beacon is not null && HasFastStandby(leader)) _checker.KilledInFirstLine(leader);
            _fleet.Inject("kill", leader, TimeSpan.FromSeconds(1));
        });
        RunFor(Lease);
    }

    private bool HasFastStandby(TakeoverCandidate leader) => _fleet.Current.Any(other => other != leader && other.Beacon is not null);

    private void InjectAtRest(string kind)
    {
        if (_checker.Holder is not { IsDead: false } leader)
        {
            _world.Report("progress", "nobody leads after the faults");
            return;
        }

        if (leader.Beacon is { IsWatched: false } && HasFastStandby(leader))
            _world.Report("progress", $"no standby is connected to {leader.Name} after the faults");
        Inject(kind, leader, TimeSpan.FromSeconds(1));
        RunFor(Lease * 2);
    }

    private void Inject(string kind, TakeoverCandidate candidate, TimeSpan duration)
    {
        _checker.BeforeFault(kind, candidate, duration);
        if (kind is "reset" or "reset and partition" or "false evidence")
        {
            _world.CountFault(kind, kind == "reset" ? candidate.Name : $"{candidate.Name}, {duration.TotalSeconds:0.000} s");
            if (kind == "false evidence") candidate.Beacon?.Reject(duration);
            else candidate.Beacon?.Reset();
            if (kind == "reset and partition") candidate.CutUntil = _world.Scheduler.Now + duration;
        }
        else
        {
            _fleet.Inject(kind, candidate, duration);
        }
    }

    private void RunFor(TimeSpan duration)
    {
        TimeSpan end = _world.Scheduler.Now + duration;
        while (_world.Observations.Violation is null && _world.Scheduler.RunNext(end))
        {
        }
    }
}
