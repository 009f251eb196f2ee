namespace Tenure.Jobs;

/// <summary>Creates the candidates of jobs that have no registration of their own.</summary>
internal static class JobCandidates
{
    /// <summary>Creates a candidate at the same service. Its leaderships are routine, so they are logged only as details.</summary>
    /// <param name="owner">Dispose of it after the result.</param>
    /// <param name="election">The name of the job's election.</param>
    /// <param name="options">By default the owner's.</param>
    /// <param name="isInBurst">See <see cref="ElectionContext.IsInBurst"/>.</param>
    public static LeaderElection OpenJob(
        this LeaderElection owner, string election, LeaderElectionOptions? options = null, bool isInBurst = false) =>
        owner.OpenSibling(new(election, options ?? owner.Options, owner.Runtime, new DetailLog(owner.Logger, keepsProblems: true))
        {
            Instruments = owner.Context.Instruments,
            Family = owner.Context.Family,
            IsShortLived = true,
            IsInBurst = isInBurst,
        });
}
