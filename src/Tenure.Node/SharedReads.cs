using Tenure.Store;

namespace Tenure.Node;

/// <summary>
/// Lets the reads of a busy thread pool share one request to the loop. The request is sent when the work that was queued
/// before it has run, and so after each of its reads has begun. That keeps them linearizable, and saves rounds.
/// </summary>
internal sealed class SharedReads(Func<CancellationToken, ValueTask<StoreRoot>> read)
{
    /// <summary>The reads of a batch continue one after another on one thread, so more would leave other cores idle.</summary>
    private const int MaxReads = 64;

    private readonly Lock _gate = new();
    private Task<StoreRoot>? _open;
    private int _joined;

    public ValueTask<StoreRoot> ReadAsync(CancellationToken cancellationToken)
    {
        // Elections in this process have their own threads, and must not wait for the pool.
        if (!Thread.CurrentThread.IsThreadPoolThread || SynchronizationContext.Current is not null) return read(cancellationToken);
        return Join() is { } shared ? new(shared.WaitAsync(cancellationToken)) : read(cancellationToken);
    }

    private Task<StoreRoot>? Join()
    {
        lock (_gate)
        {
            if (_open is not null && ++_joined < MaxReads) return _open;
            _joined = 0;
            return _open = ThreadPool.PendingWorkItemCount > 0 ? SendAsync() : null;
        }
    }

    private async Task<StoreRoot> SendAsync()
    {
        await Task.Yield();
        lock (_gate) _open = null;
        return await read(CancellationToken.None);
    }
}
