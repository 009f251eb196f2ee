using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Records;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Records;

/// <summary>One process that has the library's election on the simulated store. A derived class says what it does.</summary>
internal abstract class RecordProcess
{
    private const string ElectionName = RecordScenario.Election;

    private Leadership? _leadership;

    protected RecordProcess(
        RecordWorld world, string name, ProcessClock clock, IReadOnlyList<int> pollMilliseconds,
        string election = ElectionName, ILogger? logger = null, TimeSpan? retryDelay = null)
    {
        (World, Name, Clock) = (world, name, clock);
        Random = RandomStream.Of(world.Seed, name);
        Tasks = new ProcessTasks(world.Scheduler, Random) { TurnEnded = Observe };
        Time = new SimulatedTime(world.Scheduler, clock, Tasks);
        if (RandomStream.Of(world.Seed, $"option of {name}").Chance(world.Scenario.FastTakeoverPermille)) Beacon = new(world, this);
        Runtime = new(Time, Tasks, new Random((int)Random.Next()))
        {
            Sockets = Beacon,
            LogsAtOnce = logger is not null,
        };
        LeaderElectionOptions options = new()
        {
            CandidateId = name,
            LeaseDuration = world.Scenario.Lease ?? RecordScenario.DrawLease(Random),
            RetryDelay = retryDelay ?? TimeSpan.FromMilliseconds(300),
            DrainTimeout = TimeSpan.FromSeconds(5),
            FastTakeover = Beacon is not null,
        };
        RecordElectionOptions settings = new()
        {
            PollInterval = TimeSpan.FromMilliseconds(Random.Pick(pollMilliseconds)),
            GivenAttemptTimeout = world.Scenario.AttemptTimeout,
            WaitIfMissing = world.Scenario.Loss == DataLoss.Deletion && (world.HasLostData || Random.Chance(500)),
        };
        WaitsIfMissing = settings.WaitIfMissing;
        Election = LeaderElection.Connect(new(election, options, Runtime, logger ?? NullLogger.Instance), Connect);
        Tasks.Start(ReportFailureAsync);

        IElectionBackend Connect(ElectionContext context) => RecordLeaseStore.Connect(context, Open, settings);

        SimulatedRecord Open(string record) => new(world, world.Store.Open(record), this);
    }

    public string Name { get; }

    public ProcessClock Clock { get; }

    public RandomStream Random { get; }

    public ProcessTasks Tasks { get; }

    /// <summary>Null if the process has no fast takeover.</summary>
    public SimulatedBeacon? Beacon { get; }

    public bool WaitsIfMissing { get; }

    /// <summary>Whether the process has led, and so remembers that there was a record.</summary>
    public bool HasLed { get; private set; }

    public bool IsDead { get; private set; }

    /// <summary>Until then, the process cannot reach the store.</summary>
    public TimeSpan CutUntil { get; set; }

    /// <summary>Until then, the process can renew its leases, but cannot reach <see cref="SimulatedRecordStore.Data"/>.</summary>
    public TimeSpan DataCutUntil { get; set; }

    /// <summary>The end of the last pause; negative if there was none.</summary>
    public TimeSpan PausedUntil { get; private set; } = TimeSpan.MinValue;

    protected RecordWorld World { get; }

    protected SimulatedTime Time { get; }

    protected CandidateRuntime Runtime { get; }

    protected LeaderElection Election { get; }

    /// <summary>Called when the process sends a request. The content of a read is empty.</summary>
    public abstract void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty);

    /// <summary>How much longer than usual the response to this request takes. The content of a read is empty.</summary>
    public virtual TimeSpan DelayOf(ReadOnlyMemory<byte> content) => TimeSpan.Zero;

    public virtual bool IsCutOffFrom(SimulatedObject record) =>
        World.Scheduler.Now < CutUntil || (record == World.Store.Data && World.Scheduler.Now < DataCutUntil);

    /// <summary>Whether the store's permissions let this process read and write the record.</summary>
    public virtual bool MayUse(SimulatedObject record) => true;

    public void Pause(TimeSpan duration)
    {
        if (World.Scheduler.Now + duration > PausedUntil) PausedUntil = World.Scheduler.Now + duration;
        Tasks.Stop();
        World.Scheduler.After(duration, Tasks.Continue);
    }

    public void Kill()
    {
        Tasks.End();
        Beacon?.Close();
        (_leadership, IsDead) = (null, true);
        World.Observations.Publish(new LeadershipClaimed(ElectionName, Name, World.Scheduler.Now));
    }

    /// <summary>Publishes the deadline of the leadership in true time.</summary>
    public virtual void Observe()
    {
        if (_leadership is null) return;
        TimeSpan now = World.Scheduler.Now, left = _leadership.Left;
        // After a rollback or a deposition, two candidates may lead together, but not with one token.
        bool mayOverlap = World is { HasLostData: true, Scenario.Loss: DataLoss.Rollback }
            || World.Store.Deposed.Contains(_leadership.Token.Number);
        if (left <= TimeSpan.Zero || mayOverlap) _leadership = null;
        TimeSpan until = _leadership is null ? now : Clock.WhenItReads(Clock.Read(now) + left);
        World.Observations.Publish(new LeadershipClaimed(ElectionName, Name, until));
    }

    /// <summary>The program of the process. It starts after the constructor has returned.</summary>
    protected abstract Task RunAsync();

    /// <summary>Shows a new leadership to the checkers. Returns false if it has already ended.</summary>
    protected bool Publish(Leadership leadership)
    {
        long token = leadership.Token.Number;
        World.Narrate($"{Name} leads with {token}");
        // After a pause, a deposition or a rollback since the victory, a later leader may have begun.
        if (leadership.Left <= TimeSpan.Zero || World.Store.Deposed.Contains(token) || World.Store.RolledBack.Contains(token))
            return false;
        (_leadership, World.LastElected, HasLed) = (leadership, World.Scheduler.Now, true);
        World.Observations.Publish(new LeadershipBegan(ElectionName, Name, $"{Name} at {World.Scheduler.Now}", token));
        return true;
    }

    private async Task ReportFailureAsync()
    {
        try
        {
            await RunAsync();
        }
        catch (Exception exception)
        {
            World.Report("invariant", $"{Name}: {exception.GetType().Name}: {exception.Message}");
        }
    }
}
