using Microsoft.AspNetCore.Http;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.AspNetCore;

/// <summary>
/// Finds the jobs that have left a host's sets, and whose history is still stored. No list has them, so it reads them by name.
/// </summary>
internal sealed class FormerJobs(IReadOnlyList<HostedElection> hosted, ReadCache cache)
{
    private readonly HostedElection[] _sets = [.. hosted.Where(ApplicationJob.IsSet)];

    /// <param name="search">The whole name of a job or a tenant.</param>
    /// <param name="report">Gets an outage of the store.</param>
    public async Task<IReadOnlyList<FormerJobRow>> SearchAsync(string search, Action<ProblemRow> report)
    {
        if (!IsName(search)) return [];
        FormerJobRow?[] rows = await Task.WhenAll(
            from set in _sets
            from name in NamesIn(set, search).Where(IsName)
            select ReadRowAsync(set, name));
        return [.. rows.OfType<FormerJobRow>()];

        async Task<FormerJobRow?> ReadRowAsync(HostedElection set, string name)
        {
            Reading<ScheduleState?> record = await ReadAsync(set, name, ReadCache.Recent);
            if (IsOutage(record.Error)) report(ProblemRow.Unreachable(set.Name, record.Error!));
            return record.Value is { IsForgotten: false } ? new FormerJobRow(name, set.Name) : null;
        }
    }

    /// <summary>Returns null unless the job has left one of this host's sets.</summary>
    /// <exception cref="RefusalException">The store does not respond.</exception>
    public async Task<ScheduledJob?> OpenAsync(string name, string? set)
    {
        if (!IsName(name)) return null;
        foreach (HostedElection owner in _sets.Where(each => set is null || each.Name == set))
        {
            Reading<ScheduleState?> record = await ReadAsync(owner, name, maxAge: TimeSpan.Zero);
            if (IsOutage(record.Error)) throw new RefusalException(StatusCodes.Status503ServiceUnavailable, record.Error!.Message);
            if (record.Value is not null) return owner.GetService<JobSet>().GetJob(name);
        }

        return null;
    }

    private static bool IsName(string text) => FencingToken.IsName(text) && text.Length <= JobDefinition.MaxNameLength;

    /// <summary>
    /// Whether an error shows that the store has failed. A user may type a name that the store forbids, or that is not a job's.
    /// </summary>
    private static bool IsOutage(Exception? error) =>
        error is not (null or ArgumentException or LeaderElectionException { IsTransient: false });

    private static IEnumerable<string> NamesIn(HostedElection set, string search)
    {
        var workload = (JobSetWorkload)set.Registration.Workload!;
        IEnumerable<string> ofTenant =
            from job in workload.Jobs.Values
            where job.Source is not null
            from source in new[] { job.Name, workload.OptionsOf(job).FormerName }.OfType<string>()
            select JobDefinition.NameOf(source, search);
        return ofTenant.Append(search);
    }

    /// <summary>Only the record's set shows that the job is not that of another application at the same store.</summary>
    private Task<Reading<ScheduleState?>> ReadAsync(HostedElection set, string name, TimeSpan maxAge) =>
        cache.GetAsync((set, name), maxAge, async timeout =>
        {
            using JobHandle job = await JobAlias.OpenAsync(set.Election, name, formerName: null, timeout);
            return job.State is { IsRemoved: true } state && state.Set == set.Name ? state : null;
        });
}

internal sealed record FormerJobRow(string Name, string Set);
