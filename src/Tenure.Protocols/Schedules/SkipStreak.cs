namespace Tenure.Protocols.Schedules;

/// <summary>The ticks that a job has skipped since its last run ended, or since its creation. Those of a pause were not owed.</summary>
/// <param name="Since">The first of them that the record still shows, or the end of the run if that lies within a range.</param>
/// <param name="Reason">Why the last of them was skipped.</param>
/// <param name="FillsRecord">Whether the record may have dropped earlier ones, so that it does not show the streak's age.</param>
internal sealed record SkipStreak(long Since, SkipReason Reason, bool FillsRecord)
{
    /// <summary>One skipped tick is what the user's options ask for after an outage. A second one shows a pattern.</summary>
    private const int MinTicks = 2;

    /// <summary>Returns null if there are too few such ticks, or if the job runs, or has no planned ticks any more.</summary>
    public static SkipStreak? Of(ScheduleState state)
    {
        if (state is not { SkippedRanges: { } ranges, Next: not null } || state.Last is { Status: RunStatus.Running }) return null;

        // A run whose process has died has no end.
        long end = state.Last is { } last ? last.Ended ?? last.Started : long.MinValue;

        // After a reset, the ticks that a wrong clock has skipped lie ahead of the cursor.
        SkippedRange[] later = [.. ranges.Where(range => range.Last > end && range.Last <= state.Cursor)];
        SkippedRange[] owed = [.. later.Where(range => range.Reason != SkipReason.Paused)];

        // Nobody declared the job while it was removed, so only a repeated removal is a problem.
        int removals = owed.Count(range => range.Reason == SkipReason.Removed);
        long ticks = owed.Where(range => range.Reason != SkipReason.Removed).Sum(range => CountAfter(range, end));
        if (Math.Max(removals, ticks) < MinTicks) return null;
        return new(Math.Max(end, owed.Min(range => range.First)), owed[0].Reason, FillsRecord: later.Length >= Skips.MaxRanges);
    }

    private static long CountAfter(SkippedRange range, long end)
    {
        // One deployment that makes a frequent job rare is no pattern, and the next run may be a day away.
        if (range.Reason == SkipReason.ScheduleChanged && range.Last - range.First <= JobVerdict.MinGrace) return 1;
        if (range.First > end) return range.Count;

        // Not every reader can evaluate the schedule, so the ticks of a range are taken to be evenly spaced.
        double intervals = (double)(range.Last - end) * (range.Count - 1) / (range.Last - range.First);
        return Math.Max(1, (long)Math.Ceiling(intervals));
    }
}
