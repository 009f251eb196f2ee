namespace Tenure.Protocols.Schedules;

/// <summary>Since when a job is overdue, and why.</summary>
/// <param name="Since">When the oldest tick or attempt that has had no run was due.</param>
/// <param name="Cause">What the record shows about the cause.</param>
/// <param name="Skip">Why ticks were skipped, if that is the cause.</param>
internal readonly record struct Lateness(long Since, LatenessCause Cause, SkipReason? Skip = null)
{
    /// <summary>The cause as a clause that follows "because"; null if it is not known.</summary>
    public string? Explanation => Cause switch
    {
        LatenessCause.LongRun => "its last run has not ended",
        LatenessCause.AbandonedRun => "no replica has taken over from the leader of its last run",
        LatenessCause.Retry => "its ticks wait for the retry of an earlier one; shorten RetryDelay, or set RetryUntilNextTick",
        LatenessCause.Skips => $"its ticks are skipped without a run between them: {SkipExplanation}",
        _ => null,
    };

    private string SkipExplanation => Skip switch
    {
        SkipReason.ScheduleChanged => "its schedule was changed",
        SkipReason.Removed => "it was removed and added again",
        SkipReason.RecordLost => "the backend has lost its record",
        _ => "no replica could start them in time",
    };
}

internal enum LatenessCause
{
    /// <summary>The record does not show whether no replica runs, or none has a free slot.</summary>
    Unknown,
    LongRun,
    AbandonedRun,
    Retry,
    Skips,
}
