namespace Tenure.AspNetCore;

/// <summary>
/// Admits requests while this replica leads. It runs as a work of the election. So it opens after the fences are raised, and
/// a leader that resigns finishes or aborts its requests before another replica begins.
/// </summary>
internal sealed class LeaderGate(TimeSpan drainTimeout)
{
    private readonly Lock _gate = new();
    private OpenRequests? _requests;

    public bool IsOpen => Volatile.Read(ref _requests) is not null;

    public async Task RunAsync(LeaderElection election, Leadership leadership, CancellationToken lost)
    {
        OpenRequests requests = new(election, leadership, drainTimeout, lease: leadership);
        lock (_gate) _requests = requests;
        await Task.Delay(Timeout.InfiniteTimeSpan, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        lock (_gate) _requests = null;
        requests.Close();
        await requests.Drained.WaitAsync(requests.Aborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (requests.HasTimedOut)
        {
            await requests.Drained.WaitAsync(OpenRequests.AbortTime, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        lost.ThrowIfCancellationRequested();
    }

    /// <summary>Returns null if this replica does not lead. Otherwise the caller must leave when its request has ended.</summary>
    public OpenRequests? TryEnter()
    {
        lock (_gate)
            return _requests?.Leadership is { LossReason: null } leadership && leadership.Left > TimeSpan.Zero ? _requests.Enter() : null;
    }
}
