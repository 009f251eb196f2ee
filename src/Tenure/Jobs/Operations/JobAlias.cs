using Tenure.Protocols.Groups;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Finds and adds the names of a job (ADR 52). A job keeps its first election, and the record of each other name points
/// to that. A pointer is written only where no record exists, so a name is never both a job and an alias.
/// </summary>
/// <remarks>The methods throw <see cref="LeaderElectionException"/> if a request fails or a name is refused.</remarks>
internal static class JobAlias
{
    /// <summary>A pointer names the job's election itself, unless that had no record yet. So chains are rare.</summary>
    private const int MaxSteps = 32;

    /// <summary>Returns the name of the job's election, and makes both names lead to it.</summary>
    /// <remarks>An election that has no record yet can still become an alias. Call this again then.</remarks>
    /// <param name="owner">Any election at the job's service.</param>
    /// <param name="name">The name that the caller has for the job.</param>
    /// <param name="formerName">Its name before; null to write nothing.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public static async Task<string> ResolveAsync(
        LeaderElection owner, string name, string? formerName, CancellationToken cancellationToken)
    {
        using JobHandle job = await OpenAsync(owner, name, formerName, cancellationToken);
        // A replica that restarts must not undo a later rename.
        bool showsFormerName = formerName is not null && job.State is { } state && (state.Name ?? job.Name) == formerName;
        if (showsFormerName) await job.ChangeAsync(found => found?.Rename(name), cancellationToken);
        return job.Name;
    }

    /// <summary>Reads the job's own record, and makes both names lead to it.</summary>
    /// <inheritdoc cref="ResolveAsync"/>
    public static async Task<JobHandle> OpenAsync(
        ILeaderElection owner, string name, string? formerName, CancellationToken cancellationToken)
    {
        if (formerName is not null) await JoinAsync(owner, name, formerName, cancellationToken);
        return await FollowAsync(owner, name, cancellationToken);
    }

    /// <summary>Frees a name that the job had for a while, for another job. Returns false if the job may still have it.</summary>
    /// <param name="owner">Any election at the job's service.</param>
    /// <param name="name">The name.</param>
    /// <param name="isTaken">Whether the caller has the job under another name. Otherwise only an undone rename frees one.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public static async Task<bool> TryFreeAsync(LeaderElection owner, string name, bool isTaken, CancellationToken cancellationToken)
    {
        using JobHandle alias = await JobHandle.OpenAsync(owner, name, cancellationToken);
        if (alias.State?.AliasOf is null) return true;
        using JobHandle job = await FollowAsync(owner, name, cancellationToken);
        bool isUnused = job.State is { } state && state.Name != name && (isTaken || state.Name == job.Name);
        return isUnused && await alias.TryWriteAsync(ScheduleState.PointerTo(name), cancellationToken);
    }

    /// <summary>Returns what else has this name, as far as the store shows; null if nothing has, or a job without tenants.</summary>
    public static async Task<string?> FindOtherUseAsync(ILeaderElection owner, string name, CancellationToken cancellationToken)
    {
        using JobHandle found = await JobHandle.OpenAsync(owner, name, cancellationToken);
        if (found.State is not null) return null;
        if (await WholeJob.FindAsync(owner, name.TrimEnd(':'), cancellationToken) is not null) return "a job with tenants";
        if (JobHandle.CandidateOf(found.Election) is { } set && await new JobCatalog(set).ExistsAsync(cancellationToken))
            return "an application";
        if (await found.Election.OpenRecord(GroupFormat.Key).ReadAsync(cancellationToken) is not null) return "a group";
        return await found.GetLivingLeaderAsync(cancellationToken) is null ? null : "an election";
    }

    private static async Task JoinAsync(
        ILeaderElection owner, string name, string formerName, CancellationToken cancellationToken)
    {
        for (int step = 0; step < MaxSteps; step++)
        {
            using JobHandle present = await FollowAsync(owner, name, cancellationToken);
            using JobHandle former = await FollowAsync(owner, formerName, cancellationToken);
            if (present.Name == former.Name) return;
            if (present.State is not null && former.State is not null)
            {
                throw new LeaderElectionException(
                    $"Job '{formerName}' cannot be renamed to '{name}', because another job has or had that name. "
                    + "Choose another name, or keep them as two jobs",
                    isTransient: false);
            }

            // The former name is kept even if it has no record, because a replica that knows only that may start later.
            bool keepsFormer = present.State is null && (former.State is not null || present.Name == name);
            JobHandle alias = keepsFormer ? present : former;
            JobHandle target = keepsFormer ? former : present;
            if (await alias.TryWriteAsync(ScheduleState.PointerTo(target.Name), cancellationToken)) return;
        }

        throw new LeaderElectionException($"Job '{name}': the backend keeps refusing its new name", isTransient: true);
    }

    private static async Task<JobHandle> FollowAsync(
        ILeaderElection owner, string name, CancellationToken cancellationToken)
    {
        List<string> path = [];
        for (string next = name; path.Count < MaxSteps;)
        {
            JobHandle job = await JobHandle.OpenAsync(owner, next, cancellationToken);
            if (job.State?.AliasOf is not { } target) return job;
            using (job)
            {
                // Opposite renames of a job without a record can cross. All readers then free the same name.
                bool isFirstOfCycle = next == path.SkipWhile(visited => visited != next).Min(StringComparer.Ordinal);
                path.Add(next);
                if (isFirstOfCycle) await job.TryWriteAsync(ScheduleState.PointerTo(next), cancellationToken);
                else next = target;
            }
        }

        throw new LeaderElectionException(
            $"Job '{name}': its name leads through {MaxSteps} aliases to no job; use another name", isTransient: false);
    }
}
