using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard;

/// <summary>One job with its runs and its skipped ticks, the newest first.</summary>
internal sealed record JobDetails(
    JobRow Job,
    DateTimeOffset? LastSuccess,
    IReadOnlyList<RunRow> Runs,
    IReadOnlyDictionary<SkipReason, long> Skipped,
    IReadOnlyList<SkipRow> Skips,
    IReadOnlyList<DateTimeOffset> PendingReruns)
{
    private const int MaxRanges = 50;

    /// <summary>All failed ticks, the newest first. If there are many ranges, the last one covers all older ones.</summary>
    public IReadOnlyList<FailedRow> FailedRanges { get; init; } = [];

    /// <summary>The ticks that the present pause has skipped so far. They join the other skips when it ends.</summary>
    public SkipRow? PausedTicks { get; init; }

    public static JobDetails Of(JobRow job, ScheduleState? state, ScheduleParser parse)
    {
        if (state is null) return new JobDetails(job, null, [], new Dictionary<SkipReason, long>(), [], []);
        List<FailedRange> failed = TenantTicks.Summarize(state, parse);
        if (failed.Count > MaxRanges) failed = [failed[..^(MaxRanges - 1)].Aggregate(TenantTicks.Join), .. failed[^(MaxRanges - 1)..]];
        return new JobDetails(
            job,
            state.SucceededAt is { } success ? TimeOf(success) : null,
            [.. state.Runs.Select(run => RunRow.Of(run, message: null))],
            Enum.GetValues<SkipReason>()
                .Where(reason => state.CountSkipped(reason) > 0)
                .ToDictionary(reason => reason, state.CountSkipped),
            [.. (state.SkippedRanges ?? []).Select(ToRow)],
            [.. (state.Reruns ?? []).Select(rerun => TimeOf(rerun.Tick))])
        {
            FailedRanges = [.. failed.Select(ToRow).Reverse()],
        };
    }

    public static SkipRow ToRow(SkippedRange range) =>
        new(range.Reason, TimeOf(range.First), TimeOf(range.Last), range.Count);

    private static FailedRow ToRow(FailedRange range) =>
        new(TimeOf(range.First), TimeOf(range.Last), range.Count, range.IsInDoubt, range.IsWaiting);

    private static DateTimeOffset TimeOf(long instant) => DateTimeOffset.FromUnixTimeMilliseconds(instant);
}

internal sealed record FailedRow(DateTimeOffset First, DateTimeOffset Last, long Count, bool IsInDoubt, bool IsRequested);

internal sealed record SkipRow(SkipReason Reason, DateTimeOffset First, DateTimeOffset Last, int Count);
