using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard;

/// <summary>Searches, counts and sorts all jobs of a page in memory. Only the rows that show need their whole records.</summary>
/// <param name="jobs">Each tenant's job has its <see cref="JobSnapshot.Source"/>.</param>
/// <param name="tenantJobs">The whole jobs of those tenants, and those that have no tenant yet.</param>
/// <param name="readRow">Returns the row of one of the jobs.</param>
/// <param name="parse">Evaluates the ranges of failed ticks.</param>
internal sealed class JobDirectory(
    IReadOnlyList<JobSnapshot> jobs, IReadOnlyList<JobSnapshot> tenantJobs, Func<JobSnapshot, Task<JobRow>> readRow, ScheduleParser parse)
{
    private const int FoldedRows = 3;
    private const int UnfoldedRows = 20;

    private ILookup<(string?, string?), JobSnapshot> Tenants => field ??= jobs.ToLookup(job => (job.Set, job.Source));

    /// <summary>Returns the jobs that probably have tenants. A colon in the name of a single job does not make it a tenant's.</summary>
    public static IEnumerable<string> GuessSources(IEnumerable<string> names) => names
        .CountBy(name => TenantJobName.Split(name).Source)
        .Where(source => source is { Key.Length: > 0, Value: > 1 })
        .Select(source => source.Key);

    /// <summary>Returns the first of a job's names whose source is known, or null.</summary>
    public static string? SourceOf(string id, ScheduleState? state, Func<string, bool> isKnown)
    {
        string ofName = TenantJobName.Split(state?.Name ?? id).Source;
        return isKnown(ofName) ? ofName : TenantJobName.Split(id).Source is var ofId && isKnown(ofId) ? ofId : null;
    }

    /// <summary>Finds jobs by their stored names, or else by those that the page shows.</summary>
    public JobSnapshot[] Find(string name, string? set)
    {
        JobSnapshot[] inSet = [.. jobs.Concat(tenantJobs).Where(job => set is null || job.Set == set)];
        return Array.FindAll(inSet, job => job.Name == name || job.Id == name) is [_, ..] exact
            ? exact
            : Array.FindAll(inSet, job => job.Label == name);
    }

    public IEnumerable<JobSnapshot> TenantsOf(JobSnapshot whole) => Tenants[(whole.Set, whole.Id)];

    /// <summary>The name of a tenant job with its colon finds only its tenants, and not those of a job whose name ends alike.</summary>
    public IEnumerable<JobSnapshot> Search(string text) =>
        tenantJobs.Where(whole => text == $"{whole.Name}:").ToArray() is [_, ..] wholes
            ? wholes.SelectMany(TenantsOf)
            : jobs.Where(job => job.Name == text || TextsOf(job).Any(own => PageQuery.Matches(own, text)));

    /// <summary>Lists failing jobs first, then those with other problems.</summary>
    public async Task<JobPage> PageAsync(PageQuery query)
    {
        JobSnapshot[] searched = [.. Search(query.Search)];
        JobSnapshot[] matching = [.. InOrder(searched.Where(job => Passes(job, query.Filter)))];
        ILookup<(string?, string?), JobSnapshot> found = matching.ToLookup(job => (job.Set, job.Source));
        Dictionary<(string?, string?), JobSnapshot> wholes = tenantJobs.ToDictionary(job => (job.Set, (string?)job.Id));
        IEnumerable<JobSnapshot> named = tenantJobs.Where(job => query.Matches(job.Name));
        IEnumerable<JobSnapshot> rows = query switch
        {
            { FoldsTenants: true } => matching.Select(job => job.Source is null ? job : wholes[(job.Set, job.Source)])
                .Concat(named.Where(job => Passes(job, query.Filter))).Distinct<JobSnapshot>(ReferenceEqualityComparer.Instance),
            { ListsTenantJobs: true } =>
                named.Where(job => Passes(job, query.Filter) || found.Contains((job.Set, job.Id))).Concat(matching),
            _ => matching,
        };
        JobSnapshot[] all = [.. rows];
        return new JobPage(jobs.Count, all.Length, Count(JobFilter.Problems), Count(JobFilter.Running), Count(JobFilter.Paused))
        {
            TenantJobs = tenantJobs.Count,
            Counts = Enum.GetValues<JobFilter>().ToDictionary(filter => $"{filter}".ToLowerInvariant(), CountApart),
            TenantsWithProblems = [.. TenantsIn(JobFilter.Problems)],
            FailedTicks = jobs.Sum(job => job.FailedTickCount),
            HasFailures = searched.Any(job => job.FailedTickCount > 0 || job.State?.RetryAt is not null),
            Rows = await Task.WhenAll(all.Skip(query.Offset).Take(query.JobLimit).Select(ReadAsync)),
        };

        Task<JobRow> ReadAsync(JobSnapshot job)
        {
            if (!job.HasTenants) return readRow(job);
            JobSnapshot[] tenants = [.. found[(job.Set, job.Id)]];

            // Even a folded job shows its few tenants, or some with a problem, so that their errors are one click away.
            int folded = tenants.Length <= FoldedRows ? FoldedRows : Math.Min(tenants.Count(tenant => tenant.NeedsAttention), FoldedRows);
            return FoldAsync(job, tenants, query.Unfolded.Contains(job.Id) ? UnfoldedRows : query.FoldsTenants ? folded : 0);
        }

        int Count(JobFilter filter) => jobs.Count(job => Passes(job, filter));

        JobCount CountApart(JobFilter filter) =>
            new(jobs.Count(job => job.Source is null && Passes(job, filter)), TenantsIn(filter).Count());

        IEnumerable<string> TenantsIn(JobFilter filter) =>
            jobs.Where(job => job.Source is not null && Passes(job, filter)).Select(job => job.Tenant!).Distinct();
    }

    public async Task<JobDetails> DetailsOfWholeAsync(JobSnapshot whole)
    {
        // The server's page does not read the whole job's record.
        ScheduleState own = whole.State ?? SharedPause.NewRecord(expression: "", timeZone: "", set: "");
        JobRow row = await FoldAsync(whole, [.. InOrder(TenantsOf(whole))], UnfoldedRows);
        return JobDetails.Of(row, TenantTicks.Gather(own, TenantsOf(whole), parse), parse);
    }

    private static bool Passes(JobSnapshot job, JobFilter filter) => filter switch
    {
        JobFilter.Problems => job.NeedsAttention,
        JobFilter.Running => job.Verdict.IsRunning,
        JobFilter.Paused => job.Verdict.IsPaused,
        _ => true,
    };

    /// <summary>Nobody searches for the digits that encode a tenant's name.</summary>
    private static string?[] TextsOf(JobSnapshot job) =>
        [job.Label, job.Tenant, job.Source is null ? job.Id : Uri.UnescapeDataString(job.Id), job.Error];

    /// <summary>Thousands of tenants must not push the other jobs to the last page.</summary>
    private static IEnumerable<JobSnapshot> InOrder(IEnumerable<JobSnapshot> jobs) => jobs
        .OrderBy(job => (job.Problem != JobProblem.Failing, job.Problem is null, job.FailedTickCount == 0, job.Source is not null))
        .ThenBy(job => job.Name, StringComparer.Ordinal);

    private static DateTimeOffset? TimeOf(long? instant) =>
        instant <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds(instant.Value) : null;

    private async Task<JobRow> FoldAsync(JobSnapshot whole, JobSnapshot[] tenants, int shown)
    {
        // A second cause must not hide among many tenants with the first.
        IEnumerable<JobSnapshot> ofEachError = tenants.Where(job => job.NeedsAttention).DistinctBy(job => job.Error);
        JobRow row = JobRow.Of(whole, parse);
        return row with
        {
            Problem = row.Problem ?? tenants.FirstOrDefault()?.Problem,
            Next = TimeOf(tenants.Min(job => job.Verdict.Due)),
            Tenants = new(
                TenantsOf(whole).Count(),
                tenants.Length,
                Count(JobFilter.Problems),
                Count(JobFilter.Running),
                Count(JobFilter.Paused),
                Unread: tenants.Count(job => job.State is null),
                tenants.Sum(job => job.FailedTickCount),
                Retrying: tenants.Count(job => job.State?.RetryAt is not null),
                TimeOf(tenants.Max(job => job.State?.Last?.Started)),
                await Task.WhenAll(ofEachError.UnionBy(tenants, job => job.Id).Take(shown).Select(readRow))),
        };

        int Count(JobFilter filter) => tenants.Count(job => Passes(job, filter));
    }
}
