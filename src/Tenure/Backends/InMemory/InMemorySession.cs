namespace Tenure.InMemory;

/// <summary>One campaign, which is waiting, leading or over.</summary>
internal sealed class InMemorySession(InMemoryElection election, string candidateId, TimeSpan duration, Action throwIfClosed)
    : IElectionSession
{
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _turn;

    /// <summary>Completes when the campaign is over. A leader's work has ended by then.</summary>
    public Task Left => _left.Task;

    public string CandidateId => candidateId;

    /// <summary>The number of the token, after this campaign has won.</summary>
    public long Number { get; set; }

    public async Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken)
    {
        throwIfClosed();
        if (election.TryTake(this, duration) is not { } turn) return duration;
        await turn.WaitAsync(cancellationToken);
        return null;
    }

    public Task<long?> StandAsync(CancellationToken cancellationToken) =>
        Task.FromResult<long?>(election.IsHeldBy(this) ? Number : null);

    public Task LiftTokensAsync(long above, CancellationToken cancellationToken)
    {
        election.Lift(above);
        return Task.CompletedTask;
    }

    public async Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken)
    {
        throwIfClosed();
        return election.TryExtend(this, duration) ? duration : TimeSpan.Zero;
    }

    public Task WaitForRemovalAsync(CancellationToken cancellationToken) => _removed.Task.WaitAsync(cancellationToken);

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        // A disposed candidate that only waited leaves the queue, so that it delays nobody. Only a leadership must stay
        // until its lease expires.
        if (election.IsHeldBy(this)) throwIfClosed();
        election.Leave(this);
        _left.TrySetResult();
    }

    /// <summary>
    /// Completes when it is this candidate's turn and nobody leads. The election holds its lock when it calls this
    /// method and those below.
    /// </summary>
    public Task NextTurn() => (_turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Wake() => _turn?.TrySetResult();

    public void Removed() => _removed.TrySetResult();
}
