using Tenure.Protocols.Schedules;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>Finds the scheduled jobs in the store. It works only when a page is requested. Any thread may use it.</summary>
internal sealed class JobList
{
    /// <summary>So many records are searched for jobs and groups. The page says when there are more.</summary>
    public const int MaxRecords = 10_000;

    /// <summary>The condition is null if the record is damaged, or has a later format.</summary>
    private readonly RecordIndex<JobCondition?> _conditions = new(
        ScheduleFormat.Key,
        value => ScheduleFormat.ReadStored(value.Span) is { } state ? JobCondition.Of(state, JobCondition.MinGrace) : null);

    /// <summary>Returns the jobs that match the query, those with a problem first.</summary>
    public JobPage Read(StoreRoot root, ElectionQuery query, DateTimeOffset time)
    {
        long now = time.ToUnixTimeMilliseconds();
        var (jobs, isTruncated) = _conditions.Read(root);
        var found = jobs
            .Where(job => job.Name.Contains(query.Search, StringComparison.OrdinalIgnoreCase))
            .Select(job => (job.Value, job.Name, Problem: ProblemOf(job.Summary, now)))
            .OrderBy(job => job.Problem is null)
            .ToArray();
        return new JobPage(
            jobs.Count,
            found.Length,
            isTruncated,
            [.. found.Take(query.Limit).Select(job => ToRow(job.Name, job.Problem, ScheduleFormat.ReadStored(job.Value.Span)))]);
    }

    private static JobProblem? ProblemOf(JobCondition? condition, long now) => condition switch
    {
        null => JobProblem.Unreadable,
        { } known when known.IsInFuture(now) => JobProblem.InFuture,
        { } known when known.IsOverdue(now) => JobProblem.Overdue,
        { IsFailing: true } => JobProblem.Failing,
        _ => null,
    };

    private static JobRow ToRow(string name, JobProblem? problem, ScheduleState? state) => new(
        name,
        problem,
        state?.Expression,
        state?.TimeZone,
        state?.IsPaused ?? false,
        state is { IsPaused: false } && (state.RetryAt ?? state.Next) is { } next ? DateTimeOffset.FromUnixTimeMilliseconds(next) : null,
        state?.Last is { } run ? ToRow(run) : null);

    private static RunRow ToRow(RunState run) => new(
        DateTimeOffset.FromUnixTimeMilliseconds(run.Started), run.Ended - run.Started, run.Status, run.Error, run.Attempt, run.Runner);
}
