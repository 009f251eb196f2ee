namespace Tenure.Protocols.Schedules;

/// <summary>
/// How the failed ticks are stored beside version 0.1.1365, which keeps up to 100 single ticks, and drops the fields that it lacks. The
/// newest single ticks therefore stay in its field. Of all other entries, it passes on the two ends, as counts of skipped ticks that
/// it never reads. So its write can put ticks in doubt, but never drops them.
/// </summary>
internal static class FailedTicksFormat
{
    private const SkipReason FirstKey = SkipReason.Missed;
    private const SkipReason LastKey = SkipReason.RanEarly;

    /// <summary>Whether only the ends of the entry have outlasted a write of that version.</summary>
    public static bool IsOutline(FailedRange range) => range is { IsInDoubt: true, End: { Count: 2, Schedule: null } };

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
        counts[FirstKey] = oldest.First;
        counts[LastKey] = hidden[^1].Last;
        return state with { SkipCounts = counts };
    }

    public static ScheduleState FromStored(ScheduleState state)
    {
        IReadOnlyList<long> singles = state.SingleFailedTicks ?? [];
        IReadOnlyList<FailedRange> extended = state.FailedRanges ?? [];
        if (state.SkipCounts is { } counts && counts.TryGetValue(FirstKey, out long first) && counts.TryGetValue(LastKey, out long last))
        {
            // A full list may have dropped its oldest ticks since.
            if (singles.Count == RangeFolding.MaxSingles) last = Math.Max(last, singles.Min());
            if (extended is []) extended = [new FailedRange(first) { IsInDoubt = true }.With(first, last, count: 2, schedule: null)];
            Dictionary<SkipReason, long> others = counts.Where(count => count.Key is not (FirstKey or LastKey)).ToDictionary();
            state = state with { SkipCounts = others.Count > 0 ? others : null };
        }

        if (singles.Count + extended.Count == 0) return state with { SingleFailedTicks = null, FailedRanges = null };
        IEnumerable<long> plain = singles.Distinct().Where(tick => !extended.Any(range => range.Contains(tick)));
        FailedRange[] all = [.. extended.Concat(plain.Select(tick => new FailedRange(tick))).OrderBy(range => range.First)];
        return state with { SingleFailedTicks = null, FailedRanges = all };
    }
}
