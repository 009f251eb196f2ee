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
    /// <summary>The ticks that the present pause has skipped so far. They join the other skips when it ends.</summary>
    public SkipRow? PausedTicks { get; init; }

    public static JobDetails Of(JobRow job, ScheduleState? state)
    {
        if (state is null) return new JobDetails(job, null, [], new Dictionary<SkipReason, long>(), [], []);
        return new JobDetails(
            job,
            state.SucceededAt is { } success ? TimeOf(success) : null,
            [.. state.Runs.Select(run => RunRow.Of(run, message: null))],
            Enum.GetValues<SkipReason>()
                .Where(reason => state.CountSkipped(reason) > 0)
                .ToDictionary(reason => reason, state.CountSkipped),
            [.. (state.SkippedRanges ?? []).Select(ToRow)],
            [.. (state.Reruns ?? []).Select(rerun => TimeOf(rerun.Tick))]);
    }

    public static SkipRow ToRow(SkippedRange range) =>
        new(range.Reason, TimeOf(range.First), TimeOf(range.Last), range.Count);

    private static DateTimeOffset TimeOf(long instant) => DateTimeOffset.FromUnixTimeMilliseconds(instant);
}

internal sealed record SkipRow(SkipReason Reason, DateTimeOffset First, DateTimeOffset Last, int Count);
