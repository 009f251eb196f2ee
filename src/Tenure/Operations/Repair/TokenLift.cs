using Tenure.Jobs;
using Tenure.Records;

namespace Tenure.Repair;

/// <summary>Reads and lifts the tokens of an election at its store. It deposes nobody, and never lowers a token.</summary>
internal static class TokenLift
{
    /// <summary>A paused former leader may hold a token that no fence has seen.</summary>
    private const long Margin = 1_000_000;

    /// <summary>Returns the number to lift the tokens above, or null if no store can issue a higher token than the fence's.</summary>
    public static long? TargetFor(long fence) => fence <= TokenOffset.Max ? Math.Min(fence + Margin, TokenOffset.Max) : null;

    /// <summary>Returns a number that all later tokens exceed, or null if only a campaign would show one.</summary>
    public static async Task<long?> ReadReachedAsync(LeaderElection election, CancellationToken cancellationToken)
    {
        BackendCapabilities backend = election.Backend.Capabilities;
        if (backend.ReadLastTokenAsync is not { } read) return (await election.GetLeaderAsync(cancellationToken))?.TokenNumber;
        long last = await read(cancellationToken);
        return backend.TokensFollowDate ? Math.Max(last, TokenHistory.NumberOfDate(election.Runtime.Time)) : last;
    }

    /// <summary>A lift needs a second candidate.</summary>
    public static bool IsPossible(LeaderElection owner) => owner.HasSiblings && !owner.Backend.Capabilities.IsSingleElection;

    /// <summary>Returns the token of the next leadership, for which it campaigns.</summary>
    public static async Task<long> ProbeAsync(LeaderElection owner, string election, CancellationToken cancellationToken)
    {
        using TimeoutScope timeout = owner.Runtime.StartTimeout(RepairTarget.TimeoutOf(owner), cancellationToken);
        try
        {
            return await LiftAsync(owner, election, above: 0, timeout.Token);
        }
        catch (OperationCanceledException) when (timeout.IsExpired)
        {
            throw new LeaderElectionException($"the backend elects no leader of '{election}', so its token is unknown", isTransient: true);
        }
    }

    /// <summary>Returns a token above the number.</summary>
    /// <param name="owner">Any election at the store.</param>
    /// <param name="election">The name of the election.</param>
    /// <param name="above">See <see cref="LeaderElectionOptions.TokensAbove"/>.</param>
    /// <param name="cancellationToken">Ends the wait for a leader with a lower token.</param>
    public static async Task<long> LiftAsync(LeaderElection owner, string election, long above, CancellationToken cancellationToken)
    {
        LeaderElectionOptions options = owner.Options.WithoutTokensAbove();
        options.TokensAbove = above;
        options.Address = null;
        options.FastTakeover = false;
        options.WarmUp = false;
        options.CandidateId = $"lift-{new LeaderElectionOptions().CandidateId}";
        using LeaderElection candidate = owner.OpenJob(election, options);
        return await LiftAsync(candidate, token => candidate.CampaignAsync(token).AsTask(), cancellationToken);
    }

    /// <summary>
    /// Returns a token above the candidate's <see cref="LeaderElectionOptions.TokensAbove"/>. After the lift, another candidate may
    /// be the first to lead, and may lead for a long time. Its token is proof enough.
    /// </summary>
    public static async Task<long> LiftAsync(
        LeaderElection candidate, Func<CancellationToken, Task<Leadership>> campaign, CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<long>[] tokens = [WinAsync(done.Token), ObserveAsync(done.Token)];
        Task<long> first = await Task.WhenAny(tokens);
        await done.CancelAsync();

        // The campaign must leave the election.
        await ((Task)Task.WhenAll(tokens)).SuppressThrowing();
        return await first;

        async Task<long> WinAsync(CancellationToken ended)
        {
            await using Leadership leadership = await campaign(ended);
            return leadership.Token.Number;
        }

        async Task<long> ObserveAsync(CancellationToken ended) =>
            (await candidate.ObserveAsync(ended).FirstAsync(leader => leader?.TokenNumber > candidate.Options.TokensAbove, ended))!
            .TokenNumber;
    }
}
