namespace Tenure.Simulator.Audits;

/// <summary>All that the application knows about one job without reading the store.</summary>
/// <param name="Name">The job's first name.</param>
internal sealed record JobFacts(string Name, JobPolicy Policy, bool IsTenant)
{
    /// <summary>In the order in which they began.</summary>
    public List<Holding> Holdings { get; } = [];

    /// <summary>Each lasts from the operator's call to pause until a call to resume has returned.</summary>
    public List<Interval> Pauses { get; } = [];

    public List<Removal> Removals { get; } = [];

    /// <summary>When the operator requested a run.</summary>
    public List<TimeSpan> Requests { get; } = [];

    public List<WorkCall> Calls { get; } = [];

    /// <summary>From then on, the first tick that starts ends its process in each attempt.</summary>
    public TimeSpan PoisonedFrom { get; set; } = Interval.Open;

    public bool IsPaused => Pauses is [.., { IsOpen: true }];

    public bool IsHeld => Holdings.Exists(holding => holding.IsOpen);
}

/// <summary>A span of true time.</summary>
internal class Interval(TimeSpan from)
{
    /// <summary>The end of what still lasts. It is after each run, and a margin can be added to it.</summary>
    public static readonly TimeSpan Open = TimeSpan.FromDays(1);

    public TimeSpan From => from;

    public TimeSpan To { get; set; } = Open;

    public bool IsOpen => To == Open;

    public bool Overlaps(TimeSpan first, TimeSpan last) => From <= last && first <= To;
}

/// <summary>The time in which one replica had one schedule for a job, from its release or its source.</summary>
internal sealed class Holding(Replica replica, MinuteSchedule schedule, TimeSpan from) : Interval(from)
{
    public Replica Replica => replica;

    public MinuteSchedule Schedule => schedule;
}

/// <summary>The operator has removed the job, or a replica that had the tenant got a list without it.</summary>
internal sealed record Removal(TimeSpan At, RemovalCause Cause);

internal enum RemovalCause
{
    Operator,
    TenantLeft,
}

/// <summary>One call of a job's work. It ends when the work or its process does.</summary>
internal sealed class WorkCall(Replica replica, TimeSpan tick, int attempt, bool isManual, TimeSpan from) : Interval(from)
{
    public Replica Replica => replica;

    public TimeSpan Tick => tick;

    /// <summary>It also counts a start whose process died before the call.</summary>
    public int Attempt => attempt;

    public bool IsManual => isManual;

    public bool HasSucceeded { get; set; }

    public bool HasThrown { get; set; }

    /// <summary>The job whose work ended the process during this call.</summary>
    public JobFacts? CrashedBy { get; set; }
}
