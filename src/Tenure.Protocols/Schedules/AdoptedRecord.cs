namespace Tenure.Protocols.Schedules;

/// <summary>A job's record in a copy that another environment adopts (ADR 105). All that it owed or listed was the original's.</summary>
internal static class AdoptedRecord
{
    /// <summary>Keeps the schedule, the names and the token, and a pause that lasts. The ticks count from now.</summary>
    /// <param name="parse">If it cannot evaluate the schedule, the next leader stores the next tick.</param>
    public static ScheduleState Reset(ScheduleState state, ScheduleParser parse, long now)
    {
        state = FailedTicks.Dismiss(state);
        long cursor = Math.Max(state.Cursor, now);
        return state with
        {
            Cursor = cursor,

            // With this instant, a job would list the ticks since the database's last commit as those of a lost record.
            CreatedAt = null,
            Next = parse(state.Expression, state.TimeZone)?.NextAfter(cursor),
            NextDelay = 0,
            Runs = [],
            RetryAt = null,
            IsRequested = false,
            Reruns = null,
            Commits = null,
            Backlog = null,
            Uncounted = null,
            Change = null,
            Rival = null,
            Pauses = state.IsPaused ? [new(cursor, To: null)] : null,
            ResumedAt = null,
            Skipped = 0,
            SkippedEarly = 0,
            SkipCounts = null,
            SkippedRanges = null,
        };
    }
}
