namespace Tenure;

/// <summary>How long a free election stays vacant although a candidate waits. Most backends do not show their waiting candidates.</summary>
internal static class Succession
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan OneSecond = TimeSpan.FromSeconds(1);

    /// <summary>A candidate that waits has won by then, also one that has stepped down and has found no successor.</summary>
    /// <remarks>Consul shows no leader during its lock-delay, which is a part of its takeover's delay.</remarks>
    public static TimeSpan MaxVacancy(LeaderElection election) =>
        (Timeout(election) * 1.2).AtLeast(election.Backend.Capabilities.TakeoverDelay);

    /// <summary>Returns when a standby has followed this leadership, or would have if there were one. It ignores failed reads.</summary>
    public static async Task WaitForSuccessorAsync(LeaderElection election, long token, CancellationToken stopping)
    {
        BackendCapabilities capabilities = election.Backend.Capabilities;
        // In a queue, each standby is ahead of a candidate that comes back.
        if (capabilities.HasQueue) return;
        using TimeoutScope over = election.Runtime.StartTimeout(Timeout(election), stopping);
        do
        {
            // The last token also shows a successor that has already stepped down.
            Task<long> read = capabilities.ReadLastTokenAsync?.Invoke(over.Token) ?? ReadLeaderAsync();
            await read.SuppressThrowing();
            if (read.IsCompletedSuccessfully && await read > token) return;
        }
        while (await election.Runtime.TryDelayAsync(PollInterval, over.Token));

        async Task<long> ReadLeaderAsync() => (await election.GetLeaderAsync(over.Token))?.TokenNumber ?? 0;
    }

    /// <summary>A standby learns of a release by its next poll. On a slow backend, the user has chosen a longer lease.</summary>
    private static TimeSpan Timeout(LeaderElection election)
    {
        BackendCapabilities capabilities = election.Backend.Capabilities;
        TimeSpan poll = capabilities.ReadersTimeLeases ? capabilities.TakeoverDelay.AtLeast(OneSecond) : OneSecond;
        return election.Options.Terms.RenewEvery.AtLeast(poll + OneSecond);
    }
}
