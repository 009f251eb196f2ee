namespace Tenure.Dashboard;

/// <summary>The tenants of one job that pass the filter, with the rows of the first few.</summary>
internal sealed record TenantSummary(
    int Found, int Problems, int Running, int Paused, int Unread, int FailedTicks, DateTimeOffset? LastStart, IReadOnlyList<JobRow> Rows)
{
    private const int FoldedRows = 3;
    private const int UnfoldedRows = 20;

    /// <summary>Even a folded job shows some tenants with a problem, so that their errors are one click away.</summary>
    public static async Task<JobRow> FoldAsync<TJob>(TJob[] tenants, PageQuery query, Func<TJob, Task<JobRow>> readRow)
        where TJob : JobListItem
    {
        string source = tenants[0].Summary.Source!;
        int problems = Count(JobFilter.Problems);
        int shown = query.Unfolded.Contains(source) ? UnfoldedRows : Math.Min(problems, FoldedRows);
        // A second cause must not hide among many tenants with the first.
        IEnumerable<TJob> ofEachError = tenants.Where(job => job.Passes(JobFilter.Problems)).DistinctBy(job => job.Summary.Error);
        return new JobRow(source, source, tenants[0].Problem)
        {
            Next = TimeOf(tenants.Min(job => job.Summary.Verdict.Due)),
            Tenants = new(
                tenants.Length,
                problems,
                Count(JobFilter.Running),
                Count(JobFilter.Paused),
                Unread: tenants.Count(job => job.Summary.Verdict.AsOf == 0),
                tenants.Sum(job => job.Summary.FailedTicks),
                TimeOf(tenants.Max(job => job.Summary.LastStart)),
                await Task.WhenAll(ofEachError.Union(tenants).Take(shown).Select(readRow))),
        };

        int Count(JobFilter filter) => tenants.Count(job => job.Passes(filter));
    }

    private static DateTimeOffset? TimeOf(long? instant) =>
        instant <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds(instant.Value) : null;
}
