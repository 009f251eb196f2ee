using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Schedules;

/// <summary>What the seed decides about the job of a run before it begins.</summary>
/// <param name="Cadence">The schedule of all replicas; null if each process draws its own.</param>
/// <param name="RetryDelay">In milliseconds.</param>
/// <param name="FailurePermille">The share of the runs that throw.</param>
/// <param name="AmbushPermille">The share of the starts that a fault of their runner follows closely.</param>
/// <param name="MaxSkew">How far a wall clock can be from true time, also after a jump.</param>
/// <param name="HasMoved">Whether the job's record comes from another service, whose tokens were higher, and has missed ticks.</param>
internal sealed record ScheduleScenario(
    Cadence? Cadence,
    MissedTicks Missed,
    int Attempts,
    int RetryDelay,
    int FailurePermille,
    int AmbushPermille,
    TimeSpan MaxSkew,
    bool HasOperator,
    bool HasMoved)
{
    /// <summary>The token in the record of a job that has moved.</summary>
    public const long ForeignToken = long.MaxValue / 2;

    /// <summary>A tick that is less late than this must not count as missed.</summary>
    public const long Grace = TimeSpan.MillisecondsPerMinute;

    /// <summary>The share of the replicas that have the job in a set.</summary>
    public int OnDemandPermille { get; init; }

    /// <summary>How many further jobs that set has.</summary>
    public int OtherJobs { get; init; }

    /// <summary>The set's limit of concurrent runs.</summary>
    public int Slots { get; init; }

    public TimeSpan? Timeout { get; init; }

    /// <summary>In milliseconds.</summary>
    public int Jitter { get; init; }

    public bool SkipWhileRunning { get; init; }

    public bool RetryUntilNextTick { get; init; }

    /// <summary>Whether the job begins with what version 0.1.535 has left: a short record, and a position without a history.</summary>
    public bool HasOldRecord { get; init; }

    /// <summary>Whether all runs are long, and a deployment stops each of them.</summary>
    public bool IsDeploying { get; init; }

    public static ScheduleScenario Draw(RandomStream random) => new(
        random.Chance(300) ? null : random.Pick(Cadence.All),
        random.Pick([MissedTicks.Latest, MissedTicks.All, MissedTicks.None]),
        Attempts: 1 + random.Below(3),
        RetryDelay: random.Pick([0, 1000, 4000]),
        FailurePermille: random.Pick([0, 100, 500]),
        AmbushPermille: random.Pick([0, 100, 400]),
        MaxSkew: TimeSpan.FromSeconds(random.Pick([0, 3, 70])),
        HasOperator: random.Chance(500),
        HasMoved: random.Chance(200))
    {
        OnDemandPermille = random.Pick([0, 600, 1000]),
        OtherJobs = random.Pick([0, 0, 0, 3]),
        Slots = random.Pick([1, 1, 2]),
        Timeout = random.Chance(300) ? TimeSpan.FromSeconds(random.Pick([0.4, 3])) : null,
        Jitter = random.Pick([0, 0, 0, 1500, 10_000]),
        SkipWhileRunning = random.Chance(250),
        RetryUntilNextTick = random.Chance(300),
        HasOldRecord = random.Chance(300),
        IsDeploying = random.Chance(100),
    };

    /// <summary>Ticks are missed only after a minute, so some runs have faults for longer than that.</summary>
    public static RecordScenario DrawStore(RandomStream random) => new(
        Candidates: 2 + random.Below(2),
        Notifies: random.Chance(500),
        FaultPermille: random.Pick([0, 0, 20, 100, 200]),
        MaxLatency: TimeSpan.FromMilliseconds(random.Pick([1, 20, 200])),
        DataLoss.None,
        Lease: null,
        Unrest: TimeSpan.FromSeconds(random.Pick([40, 40, 110])))
    {
        DataKey = ScheduleFormat.Key,
    };

    /// <summary>How the store loses writes of the job's record. Any seven consecutive seeds have both kinds.</summary>
    public static DataLoss LossOf(ulong seed) => (seed % 7) switch
    {
        0 => DataLoss.Rollback,
        4 => DataLoss.Deletion,
        _ => DataLoss.None,
    };

    /// <summary>Converts an instant of a job's record to the time since the start of the simulation.</summary>
    public static TimeSpan TimeOf(long instant) => DateTimeOffset.FromUnixTimeMilliseconds(instant) - SimulatedTime.Origin;

    public static string Format(long instant) => $"{TimeOf(instant).TotalSeconds:0.###}";

    public ScheduleOptions OptionsFor(Cadence cadence) => new()
    {
        Expression = cadence.Expression,
        Missed = Missed,
        Attempts = Attempts,
        RetryDelay = TimeSpan.FromMilliseconds(RetryDelay),
        Timeout = Timeout,
        Jitter = TimeSpan.FromMilliseconds(Jitter),
        SkipWhileRunning = SkipWhileRunning,
        RetryUntilNextTick = RetryUntilNextTick,
        KeepErrorMessages = false,
    };
}
