using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.Local;

/// <summary>One candidate's access to an election in a directory.</summary>
internal sealed class LocalElectionBackend(
    LeaderElectionOptions options, ElectionFolder folder, MachineClock clock, ElectionRuntime runtime, ILogger logger)
    : IElectionBackend
{
    private bool _isClosed;

    BackendCapabilities IElectionBackend.Capabilities =>
        new() { DetectsCrashes = true, LeaseEndsWithProcess = true, DeposeAsync = DeposeAsync, WarmUpAsync = WarmUpAsync };

    public IElectionSession OpenSession() => new LocalElectionSession(folder, options, clock, runtime, ThrowIfClosed);

    public async Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken)
    {
        using LocalObserver observer = new(folder, clock, runtime, logger);
        return await observer.PollAsync(cancellationToken);
    }

    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using LocalObserver observer = new(folder, clock, runtime, logger);
        while (true) yield return await observer.NextPollAsync(cancellationToken);
    }

    public IVersionedObject OpenRecord(string key) => new LocalRecord(folder, key, runtime);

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
        await WarmUp.RunAsync((candidate, around) => new LocalElectionBackend(
            candidate,
            new ElectionFolder(stage.FullName, folder.Election, DurableFiles.Instance, onlyThisMachine: true),
            clock,
            around,
            NullLogger.Instance));
    }

    private void ThrowIfClosed()
    {
        if (Volatile.Read(ref _isClosed)) throw CandidateLifetime.DisposedError();
    }
}
