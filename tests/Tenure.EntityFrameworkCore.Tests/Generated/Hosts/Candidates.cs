namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal static class Candidates
{
    /// <summary>Above the date in milliseconds, from which a group takes its tokens.</summary>
    private const long FirstToken = 10_000_000_000_000;

    /// <summary>Gives a replica higher tokens than all before it in its lane, and a lease that outlasts it.</summary>
    public static void Configure(LeaderElectionOptions options, int trial, bool isSuccessor)
    {
        options.CandidateId = isSuccessor ? "b" : "a";
        options.TokensAbove = FirstToken + (((2L * trial) + (isSuccessor ? 1 : 0)) * 1_000_000);
        options.LeaseDuration = TimeSpan.FromHours(1);
        options.RetryDelay = TimeSpan.FromMilliseconds(20);
        options.WarmUp = false;
    }
}
