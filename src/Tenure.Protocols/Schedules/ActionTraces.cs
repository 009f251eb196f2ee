namespace Tenure.Protocols.Schedules;

/// <summary>
/// Returns whether an operator's action has happened between two reads of a job's record, or null if the record cannot show that.
/// </summary>
/// <param name="before">What the action's write was to replace; null if the job had no record.</param>
/// <param name="after">The record after that write was refused.</param>
internal delegate bool? ActionTrace(ScheduleState? before, ScheduleState after);

/// <summary>
/// The store also refuses the retry of a write that has landed, and the leader may have acted on it since. These rules find the
/// action by its consequences, because an earlier version would drop an id from the record. It does not matter whose write has
/// caused them: two equal actions at the same time have one effect anyway.
/// </summary>
internal static class ActionTraces
{
    /// <summary>Any start but that of a rerun satisfies a request. One that stands for a retry is cancelled with it.</summary>
    public static bool? OfRequest(ScheduleState? before, ScheduleState after)
    {
        RunState[] started = StartedSince(before, after);
        if (started.Any(run => !run.IsRerun)) return true;
        if (before is { RetryAt: not null, Last: { } last } && Find(last, after) is { IsCancelled: true }) return true;
        return started.Length < ScheduleState.MaxRuns ? false : null;
    }

    /// <summary>A rerun that was cancelled before its start leaves no trace.</summary>
    public static ActionTrace OfRerun(long tick) => (before, after) => HasStarted(tick, before, after) ? true : null;

    /// <summary>Whoever has changed the version first has done what this action does.</summary>
    public static bool? OfPauseOrResumption(ScheduleState? before, ScheduleState after) =>
        before?.PauseVersion is { } version && after.PauseVersion is not null ? after.PauseVersion > version : null;

    public static bool? OfCancellation(long tick, ScheduleState? before, ScheduleState after)
    {
        if (before is { Last: { IsCancelled: false } last } && last.Tick == tick && RunRequests.IsLastOpen(before))
            return Find(last, after)?.IsCancelled;

        // The rerun that has started may be this one, or that of a later request.
        if (HasStarted(tick, before, after)) return null;
        return before?.Reruns?.FirstOrDefault(rerun => rerun.Tick == tick) is { } queued ? after.Reruns?.Contains(queued) != true : null;
    }

    /// <summary>Only a request for the same ticks can have made one of them wait or start.</summary>
    public static ActionTrace OfRange(TickSpan span) => (before, after) =>
    {
        RunState[] started = StartedSince(before, after);
        bool waits = after.FailedRanges?.Any(range => range.IsWaiting && span.Overlaps(range)) == true;
        bool hasWaited = before?.FailedRanges?.Any(range => range.IsWaiting && span.Overlaps(range)) == true;
        if (hasWaited || before?.Reruns is not null) return null;
        if (waits || started.Any(run => run.IsRerun && span.Contains(run.Tick))) return true;
        return started.Length < ScheduleState.MaxRuns ? false : null;
    };

    public static ActionTrace OfDismissal(TickSpan span) => (before, after) =>
        span == TickSpan.All && before?.Runs.FirstOrDefault(run => run.Status != RunStatus.Running) is { IsDismissed: false } newest
            ? Find(newest, after)?.IsDismissed
            : null;

    private static RunState? Find(RunState run, ScheduleState? state) => state?.Runs.FirstOrDefault(run.IsSameRun);

    private static bool HasStarted(long tick, ScheduleState? before, ScheduleState after) =>
        StartedSince(before, after).Any(run => run.Tick == tick);

    private static RunState[] StartedSince(ScheduleState? before, ScheduleState after) =>
        [.. after.Runs.TakeWhile(run => Find(run, before) is null)];
}
