using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard;

/// <summary>One page of the list of jobs.</summary>
/// <param name="Total">How many jobs there are in all.</param>
/// <param name="Found">How many of them match the search and the filter. Folded tenants count as one.</param>
/// <param name="Problems">How many of all jobs have a problem, or failed ticks.</param>
/// <param name="Running">How many of all jobs run.</param>
/// <param name="Paused">How many of all jobs are paused.</param>
internal sealed record JobPage(int Total, int Found, int Problems, int Running, int Paused)
{
    public static readonly JobPage Empty = new(0, 0, 0, 0, 0);

    /// <summary>Whether there are more records than were searched.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>How many of the jobs with a problem are those of tenants.</summary>
    public int TenantProblems { get; init; }

    public int FailedTicks { get; init; }

    public IReadOnlyList<JobRow> Rows { get; init; } = [];

    /// <summary>Lists failing jobs first, then those with other problems. Only this page's rows are read.</summary>
    public static async Task<JobPage> OfAsync<TJob>(
        IReadOnlyList<TJob> jobs, PageQuery query, Func<TJob, Task<JobRow>> readRow)
        where TJob : JobListItem
    {
        // A colon in the name of a single job does not make it a tenant's.
        HashSet<string?> sources = [.. jobs.Select(job => job.Summary.Source).OfType<string>()
            .CountBy(source => source).Where(source => source.Value > 1).Select(source => source.Key)];
        IGrouping<object, TJob>[] found = [.. jobs
            .Where(job => job.Passes(query.Filter))
            .Where(job => query.Matches(job.Summary.Name) || query.Matches(job.Summary.Id) || query.Matches(job.Summary.Error ?? ""))
            .OrderBy(job => job.Problem != JobProblem.Failing)
            .ThenBy(job => job.Problem is null)
            .ThenBy(job => job.Summary.FailedTicks == 0)
            // Thousands of tenants, named JOB:TENANT, must not push the other jobs to the last page.
            .ThenBy(job => job.Summary.Name.Contains(':', StringComparison.Ordinal))
            .ThenBy(job => job.Summary.Name, StringComparer.Ordinal)
            .GroupBy(job => query.FoldsTenants && IsTenant(job) ? job.Summary.Source! : new object())];
        return new JobPage(
            jobs.Count, found.Length, Count(JobFilter.Problems), Count(JobFilter.Running), Count(JobFilter.Paused))
        {
            TenantProblems = jobs.Count(job => job.Passes(JobFilter.Problems) && IsTenant(job)),
            FailedTicks = jobs.Sum(job => job.Summary.FailedTicks),
            Rows = await Task.WhenAll(found.Skip(query.Offset).Take(query.JobLimit).Select(ReadAsync)),
        };

        Task<JobRow> ReadAsync(IGrouping<object, TJob> row) =>
            row.Key is string ? TenantSummary.FoldAsync([.. row], query, readRow) : readRow(row.First());

        bool IsTenant(TJob job) => sources.Contains(job.Summary.Source);

        int Count(JobFilter filter) => jobs.Count(job => job.Passes(filter));
    }
}
