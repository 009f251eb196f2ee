namespace Tenure.Protocols.Schedules;

/// <summary>
/// How the failed ticks are stored beside version 0.1.1365, which keeps up to 100 single ticks, and drops the fields that it lacks. The
/// newest single ticks therefore stay in its field. Of all other entries, it passes on the two ends, as counts of skipped ticks that
/// it never reads. So its write can put those ticks in doubt, but never drops them.
/// </summary>
internal static class FailedTicksFormat
{
    private const SkipReason FirstKey = SkipReason.Missed;
    private const SkipReason LastKey = SkipReason.RanEarly;

    public static ScheduleState ToStored(ScheduleState state)
    {
        if (state.FailedRanges is not { } all) return state;
        HashSet<FailedRange> singles = [.. all.Where(range => range is { End: null, IsInDoubt: false }).TakeLast(RangeFolding.MaxSingles)];
        FailedRange[] extended = [.. all.Where(range => !singles.Contains(range) || range != new FailedRange(range.First))];
        state = state with
        {
            SingleFailedTicks = singles.Count > 0 ? [.. singles.Select(range => range.First).OrderDescending()] : null,
            FailedRanges = extended is [] ? null : extended,
        };
        if (extended.Except(singles).ToArray() is not [var oldest, ..] hidden) return state;
        Dictionary<SkipReason, long> counts = state.SkipCounts?.ToDictionary() ?? [];

        // Ends in reverse order say that not every tick between them is certainly owed.
        bool isWhole = hidden is [{ IsInDoubt: false }] && oldest.End?.Schedule == state.Schedule;
        (counts[FirstKey], counts[LastKey]) = isWhole ? (oldest.First, oldest.Last) : (hidden[^1].Last, oldest.First);
        return state with { SkipCounts = counts };
    }

    public static ScheduleState FromStored(ScheduleState state, ScheduleParser? parse)
    {
        IReadOnlyList<long> singles = state.SingleFailedTicks ?? [];
        IReadOnlyList<FailedRange> extended = state.FailedRanges ?? [];
        if (state.SkipCounts is { } counts && counts.TryGetValue(FirstKey, out long first) && counts.TryGetValue(LastKey, out long last))
        {
            if (extended is []) extended = [Rebuild(state, Math.Min(first, last), Math.Max(first, last), isWhole: first < last, parse)];
            Dictionary<SkipReason, long> others = counts.Where(count => count.Key is not (FirstKey or LastKey)).ToDictionary();
            state = state with { SkipCounts = others.Count > 0 ? others : null };
        }

        if (singles.Count + extended.Count == 0) return state with { SingleFailedTicks = null, FailedRanges = null };
        IEnumerable<long> plain = singles.Distinct().Where(tick => !extended.Any(range => range.Contains(tick)));
        FailedRange[] all = [.. extended.Concat(plain.Select(tick => new FailedRange(tick))).OrderBy(range => range.First)];
        return state with { SingleFailedTicks = null, FailedRanges = all };
    }

    private static FailedRange Rebuild(ScheduleState state, long first, long last, bool isWhole, ScheduleParser? parse)
    {
        // That version may have run one of them or changed the schedule since, and a full list may have dropped its oldest ticks.
        if (state.Runs.Any(run => run is { IsRerun: true, Status: not RunStatus.Failed } && first <= run.Tick && run.Tick <= last))
            isWhole = false;
        TickSequence? ticks = TicksWithBothEnds(state.Expression, state.TimeZone);
        if (state.Change is { } change && TicksWithBothEnds(change.FormerExpression, change.FormerTimeZone) is not null) isWhole = false;
        if (state.SingleFailedTicks is { Count: RangeFolding.MaxSingles } full && full.Min() > (ticks?.NextAfter(last) ?? last))
            (last, isWhole) = (full.Min(), false);
        FailedRange range = new(first) { IsInDoubt = !isWhole || ticks is null };
        return range.With(first, last, ticks?.Count(first - 1, last) ?? 0, ticks is null ? null : state.Schedule);

        TickSequence? TicksWithBothEnds(string expression, string timeZone) =>
            parse?.Invoke(expression, timeZone) is { } found && found.Has(first) && found.Has(last) ? found : null;
    }
}
