namespace Tenure.Protocols.Schedules;

/// <summary>
/// Whether a job needs attention. It follows from the record alone, so all replicas and the dashboard agree, also after
/// a takeover. A paused job needs none.
/// </summary>
/// <param name="Due">When the next run should start; null if none should.</param>
/// <param name="Cursor">The last tick, or when the job began to count its ticks.</param>
/// <param name="IsFailing">Whether the last run that ended did not succeed, and no quick repetition can still fix that.</param>
/// <param name="Grace">How late a run may start, and how far the clocks may differ.</param>
internal readonly record struct JobCondition(long? Due, long Cursor, bool IsFailing, long Grace)
{
    /// <summary>The grace with the default lease. Readers that do not know the lease use it.</summary>
    public const long MinGrace = TimeSpan.MillisecondsPerMinute;

    /// <summary>So many runs in a row without a success are reported even if another one follows.</summary>
    private const int MaxFailures = 3;

    public static JobCondition Of(ScheduleState state, long grace) =>
        state.IsPaused ? default : new(DueOf(state), state.Cursor, HasFailed(state, grace), grace);

    public bool IsOverdue(long now) => now - Due > Grace;

    public bool IsInFuture(long now) => Cursor - now > Grace;

    private static long? DueOf(ScheduleState state)
    {
        long? start = state.Next + state.NextDelay;
        long? due = state switch
        {
            // An interrupted run is due again from its start, which may be hours ago.
            { RetryAt: { } retryAt, Last.Ended: { } ended } => Math.Max(retryAt, ended),
            { Last: { Status: RunStatus.Running, SkipsUntil: { } timeout } } when start < timeout => timeout,
            // Later ticks had to wait for this attempt.
            { Last: { Status: RunStatus.Running, Attempt: > 1 } retry } when start < retry.Started => retry.Started,
            _ => start,
        };

        // Until the leader has seen the end of a pause, the next tick is still the first one of the pause.
        return state.ResumedAt > due ? state.ResumedAt : due;
    }

    private static bool HasFailed(ScheduleState state, long grace)
    {
        RunState? running = state.Last is { Status: RunStatus.Running, IsRerun: false } last ? last : null;
        IEnumerable<RunState> undismissed = state.Runs.TakeWhile(run => !run.IsDismissed);
        RunState[] failures = [.. undismissed.Where(Counts).TakeWhile(run => run.Status != RunStatus.Succeeded)];
        if (failures is not [var failed, ..]) return false;

        // For a frequent job, the next tick is as good as another attempt.
        bool isRepeated = state.RetryAt is not null || running?.Attempt > 1
            || (running?.Tick ?? state.Next) - (failed.Ended ?? failed.Started) <= grace;
        return failures.Length >= MaxFailures || !isRepeated;

        // A planned stop is no failure, as long as its tick starts again.
        bool Counts(RunState run) =>
            run.Status != RunStatus.Running && !state.IsBackfill(run) && (!run.IsStopped || run.IsCancelled);
    }
}
