using Tenure.Node;
using Tenure.Raft;

namespace Tenure.Server;

/// <summary>
/// Knows whether this member has a leader, and whether it has had none for so long that its clients should use another
/// member. As in etcd, this is after three election timeouts. A normal election is over before that.
/// </summary>
internal sealed class LeaderPresence : IAsyncDisposable
{
    private const int MissesThatCount = 3;

    private readonly IClusterNode _node;
    private readonly PeriodicTimer _timer;
    private readonly Task _watching;
    private volatile CancellationTokenSource _absent = new();

    public LeaderPresence(IClusterNode node, TimeSpan electionTimeout, TimeProvider time)
    {
        _node = node;
        _timer = new PeriodicTimer(electionTimeout, time);
        _watching = WatchAsync();
    }

    public bool HasLeader => _node.Status.Leader != NodeId.None;

    /// <summary>
    /// Cancelled when there was no leader for too long. When there is a leader again, this property returns a new
    /// token.
    /// </summary>
    public CancellationToken Absent
    {
        get
        {
            CancellationTokenSource last = _absent;
            // Open calls may still use the token of the old source, so it is not disposed of.
            if (last.IsCancellationRequested && HasLeader) Interlocked.CompareExchange(ref _absent, new CancellationTokenSource(), last);
            return _absent.Token;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _watching;
    }

    private async Task WatchAsync()
    {
        int misses = 0;
        while (await _timer.WaitForNextTickAsync())
        {
            misses = HasLeader ? 0 : misses + 1;
            if (misses >= MissesThatCount) await _absent.CancelAsync();
        }
    }
}
