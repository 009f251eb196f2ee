using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Finds the record of all tenants of a job: see <see cref="SharedPause"/>. A renamed job keeps that of its first name.</summary>
/// <remarks>The methods throw <see cref="LeaderElectionException"/> if a request fails.</remarks>
internal static class WholeJob
{
    /// <summary>A pointer names the record itself, unless that did not exist yet.</summary>
    private const int MaxSteps = 8;

    /// <param name="owner">Any election at the job's service.</param>
    /// <param name="job">The job's name.</param>
    /// <param name="formerName">Its name before; null to write nothing.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public static async Task<JobHandle> OpenAsync(
        ILeaderElection owner, string job, string? formerName, CancellationToken cancellationToken)
    {
        JobHandle whole = await FollowAsync(owner, job, cancellationToken);
        if (whole.State is not null || formerName is null) return whole;
        using (whole)
        {
            using JobHandle former = await FollowAsync(owner, formerName, cancellationToken);
            if (former.Name != whole.Name) await whole.TryWriteAsync(ScheduleState.PointerTo(former.Name), cancellationToken);
        }

        return await FollowAsync(owner, job, cancellationToken);
    }

    /// <summary>Returns null if the name is not that of a job with tenants.</summary>
    public static async Task<ScheduleState?> FindAsync(ILeaderElection owner, string job, CancellationToken cancellationToken)
    {
        using JobHandle? whole = await TryFollowAsync(owner, job, cancellationToken);
        return whole?.State;
    }

    /// <summary>Returns the elections of a job's tenants. The catalog has each under the name that the job had when it came.</summary>
    /// <param name="owner">Any election at the job's service.</param>
    /// <param name="whole">The job's record.</param>
    /// <param name="registered">The elections of jobs that the catalog may not have yet.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public static async Task<List<string>> ListTenantsAsync(
        ILeaderElection owner, JobHandle whole, IEnumerable<string> registered, CancellationToken cancellationToken)
    {
        HashSet<string> names = [.. registered];
        await whole.UseCatalogAsync(async catalog => names.UnionWith(await catalog.ReadNamesAsync(cancellationToken)));
        List<string> tenants = [];
        foreach (IGrouping<string, string> source in names.Order(StringComparer.Ordinal).GroupBy(name => TenantJobName.Split(name).Source))
        {
            using JobHandle? found = await TryFollowAsync(owner, source.Key, cancellationToken);
            if (found?.Name == whole.Name) tenants.AddRange(source);
        }

        return tenants;
    }

    private static async Task<JobHandle?> TryFollowAsync(ILeaderElection owner, string job, CancellationToken cancellationToken)
    {
        try
        {
            return job is "" ? null : await FollowAsync(owner, job, cancellationToken);
        }
        catch (Exception exception) when (exception is ArgumentException or LeaderElectionException { IsTransient: false, IsDamage: false })
        {
            // The name of a job without tenants need not be allowed with a colon.
            return null;
        }
    }

    private static async Task<JobHandle> FollowAsync(ILeaderElection owner, string job, CancellationToken cancellationToken)
    {
        string election = TenantJobName.OfWhole(job);
        for (int step = 0; step < MaxSteps; step++)
        {
            JobHandle whole = await JobHandle.OpenAsync(owner, election, SharedPause.Key, cancellationToken);
            if (whole.State?.AliasOf is not { } target) return whole;
            whole.Dispose();
            election = target;
        }

        throw new LeaderElectionException($"Job '{job}': its former names lead to no record; use another name", isTransient: false);
    }
}
