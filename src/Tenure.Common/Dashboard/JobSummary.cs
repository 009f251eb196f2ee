using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard;

/// <summary>The little of a job's record that is needed to search, filter and sort thousands of jobs.</summary>
/// <remarks>The id is a name of the job that an operator's rename does not change, so links use it.</remarks>
internal sealed record JobSummary(
    string Name, string Id, bool IsRunning, bool IsPaused, JobCondition Condition, long? RivalAt, int FailedTicks)
{
    public static JobSummary Of(string id, ScheduleState? state, long grace) => new(
        state?.Name ?? id,
        id,
        state?.Last?.Status == RunStatus.Running,
        state?.IsPaused == true,
        state is null ? default : JobCondition.Of(state, grace),
        state?.Rival is { IsLasting: true } rival ? rival.At : null,
        state?.FailedTicks?.Count ?? 0);

    public bool HasName(string name) => Name == name || Id == name;

    public JobProblem? ProblemAt(DateTimeOffset time)
    {
        long now = time.ToUnixTimeMilliseconds();
        if (Condition.IsInFuture(now)) return JobProblem.InFuture;
        if (Condition.IsOverdue(now)) return JobProblem.Overdue;
        if (Condition.IsFailing) return JobProblem.Failing;
        return RivalAt is { } reported && ScheduleConflict.IsRecent(reported, now) ? JobProblem.Conflict : null;
    }
}

/// <summary>A job in a list. Each source adds what it needs to read the whole record.</summary>
internal abstract record JobListItem(JobSummary Summary, JobProblem? Problem)
{
    public bool Passes(JobFilter filter) => filter switch
    {
        JobFilter.Problems => Problem is not null || Summary.FailedTicks > 0,
        JobFilter.Running => Summary.IsRunning,
        JobFilter.Paused => Summary.IsPaused,
        _ => true,
    };
}

/// <summary>The page knows these names.</summary>
internal enum JobProblem
{
    Unreadable,
    InFuture,
    Overdue,
    Failing,
    Conflict,

    /// <summary>The replica cannot run the job, for example because its expression is wrong.</summary>
    Invalid,

    /// <summary>The read has failed, so the job's condition is unknown.</summary>
    Unreachable,
}
