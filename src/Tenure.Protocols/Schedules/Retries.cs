namespace Tenure.Protocols.Schedules;

/// <summary>Decides whether and when a tick gets another attempt.</summary>
internal static class Retries
{
    private const long MaxDelay = TimeSpan.MillisecondsPerHour;

    /// <summary>Long enough for a mail server to restart, and short enough for a nightly job to stay in the night.</summary>
    private const long OutageTime = 5 * TimeSpan.MillisecondsPerMinute;

    /// <summary>When the tick of a run that has ended starts again; null if it does not.</summary>
    public static long? At(SchedulePlan plan, ScheduleState state, RunState ended)
    {
        bool isRepeated = ended.Status != RunStatus.Succeeded && ended.UsedAttempts < plan.Attempts;
        bool wasReset = ended.Tick > state.Cursor;
        if (!isRepeated || wasReset || ended.IsCancelled || state.IsSwitchedOff(ended)) return null;
        if (ended.Status != RunStatus.Failed) return ended.Started;
        if (ended.IsFinal) return null;

        long retryAt = ended.Ended!.Value + DelayAfter(plan, state, ended);
        return IsSuperseded(plan, state, ended, retryAt) ? null : retryAt;
    }

    /// <summary>Whether the retry that waits is given up, and its tick has failed.</summary>
    public static bool IsDropped(SchedulePlan plan, ScheduleState state, long now)
    {
        RunState last = state.Last!;
        bool isLate = last.EndedBy is { } ended && IsLate(plan, Math.Max(state.RetryAt!.Value, ended), now);

        // A tick that is due replaces a retry from before a long gap. Without their ticks, both would even serve the same period.
        bool isOld = plan.Missed != MissedPolicy.All && Math.Max(state.RetryAt!.Value, last.EndedBy ?? 0) <= now - OwedTicks.CatchUpTime;
        bool isOvertaken = (isOld || (plan.IgnoresTick && IsLate(plan, last.Tick, now)))
            && plan.RunnableTicksOf(state).NextAfter(state.Cursor) <= now;
        return (isLate && plan.Missed == MissedPolicy.None) || isOvertaken
            || state.IsSwitchedOff(last) || IsSuperseded(plan, state, last, now);
    }

    /// <summary>Whether the retry of a rerun is given up.</summary>
    public static bool IsDropped(SchedulePlan plan, RerunState rerun, long now) =>
        rerun.Attempt > 1 && plan.Missed == MissedPolicy.None && IsLate(plan, Math.Max(rerun.DueAt, rerun.Since), now);

    /// <summary>When the retry that waits starts under a new schedule.</summary>
    public static long? BeforeNextTick(SchedulePlan plan, ScheduleState state, long now) =>
        plan.NextAfter(now) - plan.RetryDelay is { } latest && latest < state.RetryAt && WaitsOutOutage(plan, state.Last!)
            ? latest
            : state.RetryAt;

    /// <summary>Whether the next attempt waits for longer than <see cref="SchedulePlan.RetryDelay"/> asks for.</summary>
    public static bool WaitsOutOutage(SchedulePlan plan, RunState failed) =>
        plan.WaitsOutOutages && failed is { UsedAttempts: >= 2, IsManual: false };

    private static bool IsLate(SchedulePlan plan, long due, long now) => due <= now - plan.Grace;

    /// <summary>An operator who has requested a run waits for its result, so that gets only the doubling delay.</summary>
    private static long DelayAfter(SchedulePlan plan, ScheduleState state, RunState failed)
    {
        long doubled = Math.Max(plan.RetryDelay, Math.Min(plan.RetryDelay << Math.Min(failed.UsedAttempts - 1, 22), MaxDelay));
        if (!WaitsOutOutage(plan, failed)) return doubled;

        // An attempt that takes as long as the last one then delays no tick.
        long margin = Math.Max(plan.RetryDelay, failed.Ended!.Value - failed.Started);
        long room = plan.TicksOf(state).NextAfter(state.Cursor) - failed.Ended - margin ?? OutageTime;
        return Math.Max(Math.Min(room, OutageTime), failed.UsedAttempts == 2 ? 0 : doubled);
    }

    /// <summary>Whether a later tick is due at this instant, and replaces the retry of a failed run.</summary>
    private static bool IsSuperseded(SchedulePlan plan, ScheduleState state, RunState ended, long instant)
    {
        if (!plan.RetryUntilNextTick || state.IsPaused || ended is not { Status: RunStatus.Failed, IsRerun: false }) return false;

        // A tick that will be skipped replaces nothing.
        long after = plan.SkipWhileRunning ? Math.Max(state.Cursor, (ended.Ended ?? 0) - 1) : state.Cursor;
        return plan.RunnableTicksOf(state).NextAfter(after) <= instant;
    }
}
