using System.Runtime.CompilerServices;

namespace Tenure.InMemory;

/// <summary>One candidate's access to an election in memory.</summary>
/// <param name="election">The election's state.</param>
/// <param name="options">How the candidate takes part.</param>
/// <param name="takesOver">Whether each campaign goes to the head of the queue and deposes the leader.</param>
internal sealed class InMemoryElectionBackend(InMemoryElection election, LeaderElectionOptions options, bool takesOver = false)
    : IElectionBackend
{
    private bool _isClosed;

    /// <summary>Completes when the leader that this candidate has deposed has ended its leadership.</summary>
    public Task FormerLeaderLeft { get; private set; } = Task.CompletedTask;

    BackendCapabilities IElectionBackend.Capabilities => new() { DetectsCrashes = true, HasQueue = true };

    public IElectionSession OpenSession()
    {
        InMemorySession session = new(election, options.CandidateId, options.StoredLease, ThrowIfClosed);
        if (takesOver) FormerLeaderLeft = election.Depose(successor: session);
        return session;
    }

    public Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken) => Task.FromResult(election.Snapshot().Leader);

    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            (LeaderInfo? leader, Task changed) = election.Snapshot();
            yield return leader;
            await changed.WaitAsync(cancellationToken);
        }
    }

    public IVersionedObject OpenRecord(string key) =>
        election.Records.GetOrAdd(key, _ => new InMemoryRecord(key, election.Service));

    /// <summary>
    /// There is no connection to close, but the candidate behaves as if there were one: its leadership ends when the
    /// lease expires.
    /// </summary>
    public void Dispose() => Volatile.Write(ref _isClosed, true);

    private void ThrowIfClosed()
    {
        if (Volatile.Read(ref _isClosed)) throw CandidateLifetime.DisposedError();
    }
}
