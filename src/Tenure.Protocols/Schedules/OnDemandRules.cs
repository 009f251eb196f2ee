namespace Tenure.Protocols.Schedules;

/// <summary>
/// Decides when a replica of a job set needs a job's lease, and what it writes without one. ADR 51 explains it. The leader is
/// an ordinary <see cref="JobScheduler"/>, so these rules decide only when a tick starts, and never how often.
/// </summary>
/// <param name="Plan">This replica's configuration. A changed one gets a new object.</param>
/// <param name="Runner">This candidate's name.</param>
/// <param name="HasSource">Whether it is one of a source's jobs, of which thousands can be in conflict at once.</param>
internal sealed record OnDemandRules(SchedulePlan Plan, string Runner, bool HasSource)
{
    /// <summary>How long before a start the campaigns begin, so that the leader has raised its fences by then.</summary>
    public const long LeadTime = 2 * TimeSpan.MillisecondsPerSecond;

    /// <summary>Usually another replica has only read the source first. This one then has the same schedule within this time.</summary>
    private const long CatchUpTime = 5 * TimeSpan.MillisecondsPerSecond;

    /// <summary>Whether the record has never had this schedule. A new schedule replaces the stored one at once.</summary>
    public bool IsNew { get; private init; } = true;

    /// <summary>Whether another replica has replaced this schedule.</summary>
    public bool IsReplaced => ReplacedAt is not null;

    /// <summary>
    /// Whether the replica's source fails or is rejected, so that the user may have replaced this schedule. It then neither restores
    /// the schedule, nor defends it against a replica that knows better.
    /// </summary>
    public bool IsInDoubt { get; init; }

    private long? ReplacedAt { get; init; }

    /// <summary>As the replica first found it. A later one, as in a record that was lost, is not about its own first ticks.</summary>
    private UncountedSpan? Uncounted { get; init; }

    /// <summary>The rules of a replica that has seen this state. Call it with each state, before the other methods.</summary>
    public OnDemandRules After(ScheduleState state, long now)
    {
        if (ScheduleConflict.Differs(Plan, state)) return IsNew ? this : this with { ReplacedAt = Math.Min(ReplacedAt ?? now, now) };

        // By a clock that is behind, this replica only seems to have had the schedule first.
        UncountedSpan? uncounted = state.Uncounted?.UpTo <= now ? state.Uncounted : null;
        return this with { IsNew = false, ReplacedAt = null, Uncounted = IsNew ? uncounted : Uncounted };
    }

    /// <summary>A schedule is no longer new once another reader on the same replica has found it in the record.</summary>
    public OnDemandRules Beside(OnDemandRules? other) =>
        IsNew && other is { IsNew: false } && ReferenceEquals(Plan, other.Plan) ? other : this;

    /// <summary>Returns what to write without the lease, or null.</summary>
    /// <param name="state">The record.</param>
    /// <param name="isStandby">Whether another replica has the lease, and so may keep its schedule for ever.</param>
    /// <param name="now">The wall clock.</param>
    public ScheduleState? Correct(ScheduleState state, bool isStandby, long now)
    {
        if (HasYielded(state)) return null;

        // Without a set in the record, a permanent leader may have the job, and only its lease shows whether it lives.
        if (state.Set is not null && MustAdopt(state, now)) return JobScheduler.Adopt(Plan, state, now);
        if (ScheduleConflict.Differs(Plan, state))
        {
            bool hasWaited = ReplacedAt is { } replaced && now >= replaced + CatchUpTime;
            bool reports = isStandby || (hasWaited && OpenReport(state, now) is null);
            return reports ? ScheduleConflict.Report(Plan, state, Runner, now) : null;
        }

        ScheduleState corrected = IsInDoubt ? state : ScheduleConflict.Acknowledge(state);
        if (state.Uncounted?.After == Uncounted?.After && state.Uncounted?.UpTo <= Uncounted?.UpTo)
            corrected = ScheduleChange.ListUncounted(Plan, corrected);

        // An old record lacks these fields. A write during a run would only conflict with its runner's.
        if (state.Last is not { Status: RunStatus.Running }) corrected = corrected with { Set = Plan.Set, Name = state.Name ?? Plan.Name };
        return corrected == state ? null : corrected;
    }

    /// <summary>When this replica should read the record again, and then campaign if it <see cref="NeedsLease"/>.</summary>
    public long? WakeAt(ScheduleState state, long now)
    {
        if (DueAt(state, now) is { } due) return due - LeadTime;
        if (ReplacedAt is not { } replaced) return null;
        if (now < replaced + CatchUpTime || state.Rival is null) return replaced + CatchUpTime;
        long repetition = state.Rival.At + ScheduleConflict.ReportInterval;
        if (!HasSource) return repetition;

        // Only a start makes it urgent to know whether the stored schedule still has a replica.
        long own = Plan.NextAfter(now) ?? ScheduleFormat.MaxInstant;
        bool isBusy = state.IsRequested || state.Last is { Status: RunStatus.Running };
        long start = isBusy ? now : Math.Min(own, state.NextStart ?? own);
        return Math.Max(repetition, start - (2 * ScheduleConflict.ResponseTime));
    }

    public bool NeedsLease(ScheduleState state, long now) => DueAt(state, now) is { } due && due - now <= LeadTime;

    /// <summary>When this replica has something to do as the leader.</summary>
    public long? DueAt(ScheduleState state, long now)
    {
        // A replica in doubt does not take the lease only to acknowledge a report.
        ScheduleState known = IsInDoubt ? ScheduleConflict.Acknowledge(state) : state;
        if (!ScheduleConflict.Differs(Plan, state)) return JobScheduler.DueAt(Plan, known, now);
        if (IsNew) return now;
        if (IsInDoubt) return null;
        return OpenReport(state, now) is { } report ? Math.Max(now, report.At + ScheduleConflict.ResponseTime + LeadTime) : null;
    }

    private bool HasYielded(ScheduleState state) => IsInDoubt && !IsNew && ScheduleConflict.Differs(Plan, state);

    private bool MustAdopt(ScheduleState state, long now) => ScheduleConflict.Differs(Plan, state)
        ? IsNew || now >= OpenReport(state, now)?.At + ScheduleConflict.ResponseTime
        : state.IsRemoved;

    /// <summary>A report by a clock that is far ahead is made again.</summary>
    private static RivalState? OpenReport(ScheduleState state, long now) =>
        state.Rival is { IsAcknowledged: false } report && report.At - now < ScheduleConflict.ReportInterval ? report : null;
}
