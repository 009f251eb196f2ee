using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Shows the failed and skipped ticks of all tenants as if they were those of one job. The result is never stored.</summary>
internal static class TenantTicks
{
    /// <summary>Ranges that overlap become one, which counts the ticks of all their tenants. Those in doubt stay apart.</summary>
    public static ScheduleState Gather(ScheduleState whole, IEnumerable<JobSnapshot> tenants, ScheduleParser parse)
    {
        ScheduleState[] states = [.. tenants.Select(tenant => tenant.State).OfType<ScheduleState>()];
        List<FailedRange> failed = [];
        foreach (FailedRange range in states.SelectMany(state => Summarize(state, parse)).OrderBy(range => range.First))
        {
            int alike = failed.FindLastIndex(earlier => earlier.IsInDoubt == range.IsInDoubt);
            if (alike >= 0 && range.First <= failed[alike].Last) failed[alike] = Join(failed[alike], range);
            else failed.Add(range);
        }

        List<SkippedRange> skips = [];
        foreach (SkippedRange skip in states.SelectMany(state => state.SkippedRanges ?? []).OrderBy(skip => (skip.Reason, skip.First)))
        {
            if (skips is [.., var earlier] && earlier.Reason == skip.Reason && skip.First <= earlier.Last) skips[^1] = Join(earlier, skip);
            else skips.Add(skip);
        }

        return whole with
        {
            FailedRanges = failed is [] ? null : failed,
            SkippedRanges = [.. skips.OrderByDescending(skip => skip.Last).Take(Skips.MaxRanges)],
            Skipped = Sum(SkipReason.Missed),
            SkippedEarly = Sum(SkipReason.RanEarly),
            SkipCounts = Enum.GetValues<SkipReason>().ToDictionary(reason => reason, Sum),
        };

        long Sum(SkipReason reason) => long.CreateSaturating(states.Sum(state => (decimal)state.CountSkipped(reason)));
    }

    /// <summary>Returns a job's failed ticks with all neighbors joined, the oldest first.</summary>
    public static List<FailedRange> Summarize(ScheduleState state, ScheduleParser parse) =>
        new RangeFolding(state, parse).Summarize(state.FailedRanges ?? []);

    /// <summary>It is in doubt if a part is, and waits only if all of it does.</summary>
    public static FailedRange Join(FailedRange earlier, FailedRange later) => new(earlier.First)
    {
        End = new(Math.Max(earlier.Last, later.Last), earlier.Count + later.Count, ScheduleOf(earlier, later)),
        IsInDoubt = earlier.IsInDoubt || later.IsInDoubt,
        IsRequested = earlier.IsWaiting && later.IsWaiting,
        AllowsRepeats = true,
    };

    private static ScheduleText? ScheduleOf(FailedRange earlier, FailedRange later) =>
        earlier.End?.Schedule == later.End?.Schedule ? earlier.End?.Schedule : null;

    private static SkippedRange Join(SkippedRange earlier, SkippedRange later) =>
        earlier with { Last = Math.Max(earlier.Last, later.Last), Count = int.CreateSaturating((long)earlier.Count + later.Count) };
}
