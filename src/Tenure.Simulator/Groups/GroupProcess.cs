using Tenure.Groups;
using Tenure.Protocols;
using Tenure.Protocols.Groups;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Groups;

/// <summary>A member of the group. Like a host, it calls the library's runner until it is stopped.</summary>
internal sealed class GroupProcess : RecordProcess
{
    private readonly GroupWorld _group;
    private readonly GroupRunner _runner;
    private readonly CancellationTokenSource _stopping = new();

    /// <param name="layout">The layout that the process is configured for.</param>
    public GroupProcess(RecordWorld world, GroupWorld group, GroupLayout layout, string name, ProcessClock clock)
        : base(world, name, clock, pollMilliseconds: [1000, 3000, 60_000])
    {
        (_group, Layout) = (group, layout);
        GroupOptions options = new()
        {
            Layout = layout,
            SettleTime = group.Scenario.SettleTime,
            NamesInterval = NameScenario.NamesInterval,
            SetAsideTime = group.Names.Scenario.SetAsideTime,
            StartsPerSecond = group.Names.Scenario.StartsPerSecond,
        };
        SimulatedWork user = new(world, group, this, Time);
        GroupWork work = new(user.RunAsync)
        {
            Fences = [user],
            Names = layout.Kind == GroupKind.Names ? user.ReadNamesAsync : null,
            ServesRequests = group.ServesRequests,
        };
        Client = new PartitionGroup(Election, Time);
        _runner = new GroupRunner(Election, options, work, Client);
        if (group.Names.Random.Chance(group.Names.Scenario.ForbiddenPermille)) ForbiddenUntil = TimeSpan.MaxValue;
        group.Add(this);
    }

    public GroupLayout Layout { get; }

    public bool IsMisconfigured => Layout != _group.Scenario.Layout;

    public Guid Replica => _runner.Replica;

    public TimeSpan Lease => Election.Options.LeaseDuration;

    /// <summary>The clock that measures the process's leaderships.</summary>
    public MonotonicTime Elapsed => Election.Runtime.Clock.Now;

    public PartitionGroup Client { get; }

    public PartitionRuns? Runs => _runner.Membership?.Runs;

    public bool IsStopping => _stopping.IsCancellationRequested;

    public bool IsMember => !IsDead && Client.Self is not null;

    /// <summary>The names that this process never lists.</summary>
    public HashSet<string> Omitted { get; } = [];

    public TimeSpan LastListRead { get; set; }

    /// <summary>Until then, the process cannot reach the second record.</summary>
    public TimeSpan NamesCutUntil { get; set; }

    /// <summary>Until then, the store refuses it the second record.</summary>
    public TimeSpan ForbiddenUntil { get; set; }

    public bool SaysItIsRefused =>
        (ForbiddenUntil > TimeSpan.Zero || NamesCutUntil > TimeSpan.Zero) && Reports("names_record_refused", NamesFormat.Key);

    public bool Lists(string name) => _group.Names.List.Contains(name) && !Omitted.Contains(name);

    /// <summary>Whether the health check has a problem of this kind that quotes the name.</summary>
    public bool Reports(string kind, string name) => Election.Health.GetStatus().Problems
        .Any(problem => problem.Kind == kind && problem.Message.Contains($"{name}'", StringComparison.Ordinal));

    /// <summary>Returns a number from the health check's data.</summary>
    public int Count(string key) => (int)Election.Health.GetStatus().Data.First(entry => entry.Key == key).Value!;

    /// <summary>Sends an operator's command from this process.</summary>
    public void Command(Func<PartitionGroup, Task> command) => Tasks.Start(async () =>
    {
        try
        {
            await command(Client);
        }
        catch (LeaderElectionException exception)
        {
            World.Narrate($"a command of {Name} has failed: {exception.Message}");
        }
    });

    public override bool IsCutOffFrom(SimulatedObject record) =>
        base.IsCutOffFrom(record) || (record == _group.Names.Record && World.Scheduler.Now < NamesCutUntil);

    public override bool MayUse(SimulatedObject record) =>
        record != _group.Names.Record || World.Scheduler.Now >= ForbiddenUntil;

    /// <summary>Shuts the process down gracefully.</summary>
    public void Stop() => Tasks.Start(_stopping.Cancel);

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty) =>
        _group.OnRequest(this, record, content);

    protected override async Task RunAsync()
    {
        try
        {
            await _runner.RunAsync(_stopping.Token);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            World.Narrate($"{Name} exits");
        }
        catch (GroupRefusedException) when (IsMisconfigured)
        {
            World.Reach("layout refused");
        }

        Kill();
    }
}
