namespace Tenure.Groups;

/// <summary>The pauses when a name goes from a leader to a group, or back.</summary>
internal static class KindChange
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);

    /// <summary>How long the name must be free, so that a standby of the leader would have taken it.</summary>
    public static TimeSpan PauseAfterLeader(LeaderElection election) =>
        election.Options.Terms.RenewEvery.AtMost(MaxPause).AtLeast(PauseAfterCrash(election));

    /// <summary>
    /// Returns how long the other kind waits after it has won a crashed holder's lease. On one machine, a lease ends with its process,
    /// but a command of <c>tenure run</c> may last until its deadline. The lock files that separate such commands are not shared between
    /// the kinds.
    /// </summary>
    public static TimeSpan PauseAfterCrash(LeaderElection election) =>
        election.Backend.Capabilities.LeaseEndsWithProcess ? election.Options.LeaseDuration : TimeSpan.Zero;
}
