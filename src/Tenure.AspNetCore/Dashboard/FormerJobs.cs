using Microsoft.AspNetCore.Http;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>
/// Finds the jobs that have left a host's sets, and whose history is still stored. No list has them, so it reads them by name.
/// </summary>
internal sealed class FormerJobs(IReadOnlyList<HostedElection> sets, ReadCache cache)
{
    /// <param name="search">The whole name of a job or a tenant.</param>
    /// <param name="replicas">They declare the tenant jobs.</param>
    /// <param name="report">Gets an outage of the store.</param>
    public async Task<IReadOnlyList<FormerJobRow>> SearchAsync(string search, Task<ReplicaPage> replicas, Action<ProblemRow> report)
    {
        if (!IsName(search)) return [];
        ILookup<string, ReportedApplication> declared = (await replicas).Applications;
        FormerJobRow?[] rows = await Task.WhenAll(
            from set in sets
            from row in NamesIn(set, declared[set.Name], search).DistinctBy(row => row.Name)
            where IsName(row.Name)
            select ReadRowAsync(set, row));
        return [.. rows.OfType<FormerJobRow>()];

        async Task<FormerJobRow?> ReadRowAsync(HostedElection set, FormerJobRow row)
        {
            Reading<ScheduleState?> record = await ReadAsync(set, row.Name, ReadCache.Recent);
            if (record.IsOutage) report(ProblemRow.Unreachable(set.Name, record.Error!));
            return record.Value is { IsForgotten: false } ? row : null;
        }
    }

    /// <summary>Returns null unless the job has left one of this host's sets.</summary>
    /// <exception cref="RefusalException">The store does not respond.</exception>
    public async Task<ScheduledJob?> OpenAsync(string name, string? set)
    {
        if (!IsName(name)) return null;
        foreach (HostedElection owner in sets.Where(each => set is null || each.Name == set))
        {
            Reading<ScheduleState?> record = await ReadAsync(owner, name, maxAge: TimeSpan.Zero);
            if (record.IsOutage) throw new RefusalException(StatusCodes.Status503ServiceUnavailable, record.Error!.Message);
            if (record.Value is not null) return ApplicationSet.Open(owner).GetJob(name);
        }

        return null;
    }

    private static bool IsName(string text) => FencingToken.IsName(text) && text.Length <= JobDefinition.MaxNameLength;

    private static IEnumerable<FormerJobRow> NamesIn(HostedElection set, IEnumerable<ReportedApplication> replicas, string search)
    {
        IEnumerable<string?> formerNames =
            LocalReplica.JobsOf(set)?.Declared.Values.Where(job => job.HasTenants).Select(job => job.Options.FormerName) ?? [];
        IEnumerable<FormerJobRow> ofTenant = replicas.SelectMany(replica => replica.Works)
            .Where(work => work.Kind == ReportedWork.TenantJob).Select(work => work.Name).Union(formerNames.OfType<string>())
            .Select(source => new FormerJobRow(TenantJobName.Of(source, search), set.Name, $"{source}:{search}"));
        return ofTenant.Append(new(search, set.Name, search));
    }

    /// <summary>Only the record's set shows that the job is not that of another application at the same store.</summary>
    private Task<Reading<ScheduleState?>> ReadAsync(HostedElection set, string name, TimeSpan maxAge) =>
        cache.GetAsync((set, name), maxAge, async timeout =>
        {
            using JobHandle job = await JobAlias.OpenAsync(set.Election, name, formerName: null, timeout);
            return job.State is { IsRemoved: true } state && state.Set == set.Name ? state : null;
        });
}

/// <param name="Label">See <see cref="JobSnapshot.Label"/>.</param>
internal sealed record FormerJobRow(string Name, string Set, string Label);
