namespace Tenure;

/// <summary>
/// The requests that are served under one leadership. A planned handover waits for them, but they are aborted before the
/// next leadership can begin.
/// </summary>
internal sealed class OpenRequests
{
    /// <summary>Requests that observe their abort have ended within this time.</summary>
    public static readonly TimeSpan AbortTime = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Never disposed of: that would drop the callbacks which have not run yet.
    private readonly CancellationTokenSource _aborted = new();
    private readonly CancellationTokenRegistration _leaseLost;
    private readonly ElectionRuntime _runtime;
    private volatile bool _hasTimedOut;

    /// <summary>The owner counts as one until it closes.</summary>
    private int _count = 1;

    /// <param name="election">The candidate or the member.</param>
    /// <param name="leadership">The leadership of an election or a partition.</param>
    /// <param name="drainTimeout">How long a handover should wait for the requests.</param>
    /// <param name="lease">The leadership that has the lease: the same one, or the member's seat.</param>
    public OpenRequests(LeaderElection election, Leadership leadership, TimeSpan drainTimeout, Leadership lease)
    {
        _runtime = election.Runtime;
        Leadership = leadership;
        // After the election's own limit, the next owner would have to wait for a whole lease.
        TimeSpan limit = election.Options.DrainTimeout;
        DrainTime = drainTimeout.AtMost(limit - (limit / 10).AtMost(AbortTime));
        _leaseLost = lease.Lost.UnsafeRegister(
            _ =>
            {
                if (lease.LossReason != LossReason.HandedOver) _aborted.Cancel();
            },
            state: null);
    }

    public Leadership Leadership { get; }

    /// <summary>How long a handover waits for the requests.</summary>
    public TimeSpan DrainTime { get; }

    public CancellationToken Aborted => _aborted.Token;

    /// <summary>Whether the abort is due to <see cref="DrainTime"/>, and not to the lease.</summary>
    public bool HasTimedOut => _hasTimedOut;

    /// <summary>Completes after <see cref="Close"/>, when all requests have left.</summary>
    public Task Drained => _drained.Task;

    /// <summary>A partition's leadership ends a moment after that of its member's seat.</summary>
    public bool IsLost => Leadership.LossReason is not null || _aborted.IsCancellationRequested;

    /// <summary>Whether no request is open. It has no meaning after <see cref="Close"/>.</summary>
    public bool IsIdle => Volatile.Read(ref _count) == 1;

    public OpenRequests Enter()
    {
        Interlocked.Increment(ref _count);
        return this;
    }

    public void Leave()
    {
        if (Interlocked.Decrement(ref _count) > 0) return;
        _leaseLost.Unregister();
        _drained.SetResult();
    }

    /// <summary>Call it once, when no request can enter any more. It does not block.</summary>
    public void Close()
    {
        Leave();
        if (!Drained.IsCompleted) _ = _runtime.Run(AbortInTimeAsync);
    }

    /// <summary>
    /// Aborts the open requests when the drain time or the lease is about to end. No signal announces that a leadership which has ended
    /// has also run out of time, so that time is checked.
    /// </summary>
    private async Task AbortInTimeAsync()
    {
        long began = _runtime.Time.GetTimestamp();
        while (!_hasTimedOut && Leadership.Left > PollInterval)
        {
            await _runtime.DelayAsync(PollInterval, CancellationToken.None);
            if (Drained.IsCompleted || _aborted.IsCancellationRequested) return;
            _hasTimedOut = _runtime.Time.GetElapsedTime(began) >= DrainTime;
        }

        await _runtime.CancelWorkAsync(_aborted).SuppressThrowing();
    }
}
