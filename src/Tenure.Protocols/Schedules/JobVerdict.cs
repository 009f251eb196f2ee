namespace Tenure.Protocols.Schedules;

/// <summary>
/// Whether a job needs attention. The health check, both dashboards and the command only put this into words. It follows
/// from the record, so all replicas agree, also after a takeover. It is small, and <see cref="At"/> moves it to another
/// time, so a list can keep it instead of the record. The default value is that of a job without a record.
/// </summary>
internal readonly record struct JobVerdict
{
    /// <summary>The grace with the default lease. The record does not have the lease, so the command and the server use this.</summary>
    public const long MinGrace = TimeSpan.MillisecondsPerMinute;

    /// <summary>So many runs in a row without a success are reported even if another one follows.</summary>
    private const int MaxFailures = 3;

    /// <summary>When the record had this state. A tick may have started since then.</summary>
    public long AsOf { get; init; }

    /// <summary>Whether the reader cannot call the job overdue: nobody may declare it, or its copy of the record is old.</summary>
    public bool IgnoresLateness { get; init; }

    /// <summary>Null if the reader does not know. It matters only while the record shows a run.</summary>
    public KnownLeader? Leader { get; init; }

    /// <summary>A paused job can only be in conflict, or have lost effects.</summary>
    public bool IsPaused { get; private init; }

    /// <summary>Whether the record shows a run in progress, and that is not known to be abandoned.</summary>
    public bool IsRunning => Runner is not null && !IsRunAbandoned;

    /// <summary>The record of a runner that has died shows its run as running, until another replica claims the job.</summary>
    public bool IsRunAbandoned => Runner is not null && Leader is { } known && known.CandidateId != Runner;

    /// <summary>Whether the last run that ended did not succeed, and no quick repetition can still fix that.</summary>
    public bool IsFailing => HasFailed || AsOf - RetriedSince > Grace;

    /// <summary>When a replica should start the next run; null if none should.</summary>
    public long? Due { get; private init; }

    /// <summary>Whether a tick or an attempt is late, and nobody has started or skipped it.</summary>
    public bool IsUnattended => AsOf - Due > Grace;

    /// <summary>Whether the job was owed a run and has had none, whatever the reason is.</summary>
    public bool IsOverdue => Lateness is not null;

    /// <summary>Null unless the job is overdue.</summary>
    public Lateness? Lateness
    {
        get
        {
            if (IgnoresLateness) return null;
            if (IsUnattended) return new(Earlier(Due!.Value, TickBehindRetry), CauseInRun ?? LatenessCause.Unknown);
            if (AsOf - TickBehindRetry > Grace) return new(TickBehindRetry!.Value, CauseInRun ?? LatenessCause.Retry);
            return Streak is { } streak && HasLasted(streak) ? new(streak.Since, LatenessCause.Skips, streak.Reason) : null;
        }
    }

    public bool HasLostEffects { get; private init; }

    public bool IsInFuture => Cursor - Now > Grace;

    /// <summary>Whether a replica has recently reported another schedule.</summary>
    public bool HasRival => RivalAt is { } reported && ScheduleConflict.IsRecent(reported, AsOf);

    /// <summary>Whether that has lasted for longer than a deployment.</summary>
    public bool HasConflict => HasRival && IsRivalLasting;

    /// <summary>The most serious problem, for a view that shows only one.</summary>
    public JobProblem? Problem => this switch
    {
        { IsInFuture: true } => JobProblem.InFuture,
        { IsOverdue: true } => JobProblem.Overdue,
        { IsFailing: true } => JobProblem.Failing,
        { HasConflict: true } => JobProblem.Conflict,
        { HasLostEffects: true } => JobProblem.EffectsLost,
        _ => null,
    };

    private long Now { get; init; }

    private long Grace { get; init; }

    private string? Runner { get; init; }

    private long? Cursor { get; init; }

    private bool HasFailed { get; init; }

    /// <summary>When the first attempt failed, if its tick is still being retried.</summary>
    private long? RetriedSince { get; init; }

    /// <summary>When the first tick that waits for a retry should have started.</summary>
    private long? TickBehindRetry { get; init; }

    private SkipStreak? Streak { get; init; }

    private LatenessCause? CauseInRun => Runner is null ? null : IsRunAbandoned ? LatenessCause.AbandonedRun : LatenessCause.LongRun;

    private long? RivalAt { get; init; }

    private bool IsRivalLasting { get; init; }

    /// <param name="state">The record; null if there is none.</param>
    /// <param name="now">The wall clock.</param>
    /// <param name="grace">How late a run may start, and how far the clocks may differ.</param>
    public static JobVerdict Of(ScheduleState? state, long now, long grace)
    {
        if (state is null) return default;
        JobVerdict verdict = new()
        {
            Now = now,
            AsOf = now,
            Grace = grace,
            Runner = state.Last is { Status: RunStatus.Running } run ? run.Runner : null,
            RivalAt = state.Rival?.At,
            IsRivalLasting = state.Rival is { IsLasting: true },
            HasLostEffects = state.Lost is not null,
        };
        if (state.IsPaused) return verdict with { IsPaused = true };
        return verdict with
        {
            Cursor = state.Cursor,
            Due = DueOf(state),
            HasFailed = ShowsFailure(state, grace),
            RetriedSince = state.RetryAt is null && !IsRetry(state.Last) ? null : FirstFailureOf(state),
            TickBehindRetry = TickBehindRetryOf(state),
            Streak = SkipStreak.Of(state),
        };
    }

    /// <summary>The verdict if the record is still the same at this instant.</summary>
    public JobVerdict At(long now) => this with { Now = now, AsOf = now };

    /// <summary>A frequent job that starts again within the grace has had no problem.</summary>
    private bool HasLasted(SkipStreak streak)
    {
        // No planned run can have ended the streak before the next one was due, however old this copy of the record is.
        long knownUntil = Math.Max(AsOf, Earlier(Now, Due));
        return streak.FillsRecord || knownUntil - streak.Since > Grace;
    }

    private static long Earlier(long instant, long? other) => Math.Min(instant, other ?? instant);

    private static bool IsRetry(RunState? run) => run is { Status: RunStatus.Running, Attempt: > 1, IsRerun: false };

    private static long? TickBehindRetryOf(ScheduleState state)
    {
        if (state.RetryAt is null && !IsRetry(state.Last)) return null;
        if (state.Next is not { } next) return null;

        // The ticks that came during an attempt are skipped only after the last one, so the next tick may be one of them.
        long start = next + state.NextDelay;
        foreach (RunState run in state.Runs.TakeWhile(run => run.Tick == state.Last!.Tick).Reverse())
        {
            if (run.SkipsUntil is not { } timeout || start <= run.Started) continue;
            if (run.Status == RunStatus.Running) start = Math.Max(start, timeout);

            // The record does not have the following tick. With a regular schedule, it comes within one interval.
            else if (start < run.Ended) start = run.Ended.Value + (next - state.Cursor);
        }

        return Math.Max(start, state.ResumedAt ?? start);
    }

    private static long? DueOf(ScheduleState state)
    {
        long? start = state.Next + state.NextDelay;
        long? due = state switch
        {
            // An interrupted run is due again from its start, which may be hours ago.
            { RetryAt: { } retryAt, Last.Ended: { } ended } => Math.Max(retryAt, ended),
            { Last: { Status: RunStatus.Running, SkipsUntil: { } timeout } } when start < timeout => timeout,
            // No replica could have started later ticks before this attempt.
            { Last: { Status: RunStatus.Running, Attempt: > 1 } retry } when start < retry.Started => retry.Started,
            _ => start,
        };

        // Until the leader has seen the end of a pause, the next tick is still the first one of the pause.
        return state.ResumedAt > due ? state.ResumedAt : due;
    }

    private static long? FirstFailureOf(ScheduleState state) => state.Runs
        .TakeWhile(run => run.Tick == state.Last!.Tick && !run.IsRerun && !run.IsDismissed)
        .Where(run => run.Status == RunStatus.Failed).Min(run => run.Ended);

    private static bool ShowsFailure(ScheduleState state, long grace)
    {
        RunState? running = state.Last is { Status: RunStatus.Running, IsRerun: false } last ? last : null;
        IEnumerable<RunState> undismissed = state.Runs.TakeWhile(run => !run.IsDismissed);
        RunState[] failures = [.. undismissed.Where(Counts).TakeWhile(run => !HasSucceeded(run))];
        if (failures is not [var failed, ..]) return false;

        // For a frequent job, the next tick is as good as another attempt.
        long? repetition = state.RetryAt ?? running?.Tick ?? state.Next;
        bool isRepeated = running?.Attempt > 1 || repetition - (failed.Ended ?? failed.Started) <= grace;
        return failures.Length >= MaxFailures || !isRepeated;

        // A planned stop is no failure, because its tick starts again.
        bool Counts(RunState run) => run.Status != RunStatus.Running && !state.IsBackfill(run) && !run.IsStopped && !IsGivenUp(run)
            && (run.Status == RunStatus.Succeeded || !state.IsSwitchedOff(run));

        // A rerun that has repaired the tick stops counting itself once a later tick has ended, even by a cancellation.
        bool HasSucceeded(RunState run) =>
            state.Runs.Any(last => last.Tick == run.Tick && last.Status == RunStatus.Succeeded && last.Started >= run.Started);

        // An operator who has cancelled a tick needs no reminder of its attempts. A cancelled rerun leaves the first failure.
        bool IsGivenUp(RunState run) => run.Status != RunStatus.Succeeded && state.Runs.Any(last =>
            last.IsCancelled && (last.Tick, last.IsRerun) == (run.Tick, run.IsRerun) && last.Started >= run.Started);
    }
}

/// <summary>Who leads a job's election.</summary>
/// <param name="CandidateId">Null if nobody does.</param>
internal readonly record struct KnownLeader(string? CandidateId);
