namespace Tenure;

/// <summary>The requests that are served under one leadership. A planned handover waits for them.</summary>
/// <param name="leadership">The leadership of an election or a partition.</param>
/// <param name="revoked">Cancelled when the lease behind the leadership no longer protects the requests.</param>
internal sealed class OpenRequests(Leadership leadership, CancellationToken revoked)
{
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The owner counts as one until it closes.</summary>
    private int _count = 1;

    public Leadership Leadership => leadership;

    public CancellationToken Revoked => revoked;

    /// <summary>A partition's leadership ends a moment after that of its member's seat.</summary>
    public bool IsLost => leadership.LossReason is not null || revoked.IsCancellationRequested;

    /// <summary>Whether no request is open. It has no meaning after <see cref="CloseAsync"/>.</summary>
    public bool IsIdle => Volatile.Read(ref _count) == 1;

    public OpenRequests Enter()
    {
        Interlocked.Increment(ref _count);
        return this;
    }

    public void Leave()
    {
        if (Interlocked.Decrement(ref _count) == 0) _drained.SetResult();
    }

    /// <summary>Call it once, when no request can enter any more. The task completes when all have left.</summary>
    public Task CloseAsync()
    {
        Leave();
        return _drained.Task;
    }
}
