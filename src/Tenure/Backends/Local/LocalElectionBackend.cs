using System.Runtime.CompilerServices;

namespace Tenure.Local;

/// <summary>One candidate's access to an election in a directory.</summary>
internal sealed class LocalElectionBackend(ElectionContext context, ElectionFolder folder, MachineClock clock) : IElectionBackend
{
    private bool _isClosed;

    BackendCapabilities IElectionBackend.Capabilities => new()
    {
        DetectsCrashes = true,
        LeaseEndsWithProcess = true,
        DeposeAsync = DeposeAsync,
        WarmUpAsync = WarmUpAsync,
        ReadLastTokenAsync = cancellationToken => folder.RunAsync(context.Runtime, ReadLastToken, cancellationToken),
    };

    public IElectionSession OpenSession() => new LocalElectionSession(context, folder, clock, ThrowIfClosed);

    public async Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken)
    {
        using LocalObserver observer = new(context, folder, clock);
        return await observer.PollAsync(cancellationToken);
    }

    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using LocalObserver observer = new(context, folder, clock);
        while (true) yield return await observer.NextPollAsync(cancellationToken);
    }

    public IVersionedObject OpenRecord(string key) => new LocalRecord(folder, key, context.Runtime);

    /// <summary>Deletes the leader's lease, because a claim without a lease is over.</summary>
    public async Task<LeaderInfo?> DeposeAsync(CancellationToken cancellationToken)
    {
        LeaderInfo? leader = await GetLeaderAsync(cancellationToken);
        if (leader is not null && folder.ReadClaim(leader.TokenNumber) is { } claim) folder.Discard(claim.Mark);
        return leader;
    }

    /// <summary>
    /// There is no connection to close, but the candidate behaves as if there were one: its leadership ends when the
    /// lease expires. Its socket stays until the candidate no longer considers itself leader.
    /// </summary>
    public void Dispose() => Volatile.Write(ref _isClosed, true);

    /// <summary>Warms up in a separate directory, because files and sockets are most of what is slow the first time.</summary>
    public async Task WarmUpAsync()
    {
        using WarmUpFolder stage = new();
        await WarmUp.RunAsync(candidate => new LocalElectionBackend(
            candidate, new ElectionFolder(stage.FullName, folder.Election, DurableFiles.Instance, onlyThisMachine: true), clock));
    }

    private long ReadLastToken()
    {
        folder.ThrowIfElsewhere();
        return folder.Highest();
    }

    private void ThrowIfClosed()
    {
        if (Volatile.Read(ref _isClosed)) throw CandidateLifetime.DisposedError();
    }
}
