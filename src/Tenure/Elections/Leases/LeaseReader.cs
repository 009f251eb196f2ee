namespace Tenure.Leases;

/// <summary>Follows a lease for one waiting candidate, leader or observer. It retries after transient errors.</summary>
internal sealed class LeaseReader<T>(ElectionContext context, ILeaseStore<T> store) : IDisposable
    where T : class, ILeaseSnapshot
{
    private readonly ILeaseWatch<T> _watch = store.CreateWatch();
    private readonly ReadRetry _retry = new(context);
    private TimeSpan? _latency;

    /// <summary>Whether a read has shown how fast the store responds, which the jitter depends on.</summary>
    public bool HasRead => _latency is not null;

    public Task<T> ReadAsync(CancellationToken cancellationToken) => _retry.RunAsync(ReadOnceAsync, cancellationToken);

    /// <summary>Returns the lease when it has changed or expired, or when it is time to poll.</summary>
    /// <param name="trusts">Whether the caller can use a snapshot that may be late. If not, the lease is read.</param>
    public Task<T> ReadNextAsync(T last, Func<T, bool> trusts, CancellationToken cancellationToken)
    {
        bool hasWaited = false;
        return _retry.RunAsync(WaitAndReadAsync, cancellationToken);

        async Task<T> WaitAndReadAsync(CancellationToken cancellationToken)
        {
            // After a failure, a change may have been missed.
            if (hasWaited) return await ReadOnceAsync(cancellationToken);
            hasWaited = true;
            TimeSpan? expiry = last.Remaining > TimeSpan.Zero ? last.Remaining : null;
            T? reported = await _watch.WaitAsync(last, expiry, cancellationToken);
            if (reported is not null && (_watch.IsConsistent || trusts(reported))) return reported;
            return await ReadOnceAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Waits for the <see cref="Jitter"/> before an attempt. Returns the snapshot that the store reports in that time,
    /// which usually shows a faster candidate, or null.
    /// </summary>
    public async Task<T?> JitterAsync(T last, CancellationToken cancellationToken)
    {
        if (!_watch.NeedsJitter) return null;
        try
        {
            return await _watch.WaitAsync(last, Jitter.Draw(_latency!.Value, context.Runtime.Random), cancellationToken);
        }
        catch (LeaderElectionException exception) when (exception.IsTransient)
        {
            return null; // The attempt reports the error if it lasts.
        }
    }

    public void Dispose() => _watch.Dispose();

    private async Task<T> ReadOnceAsync(CancellationToken cancellationToken)
    {
        long sent = context.Runtime.Time.GetTimestamp();
        T snapshot = await store.ReadAsync(cancellationToken);
        _latency = context.Runtime.Time.GetElapsedTime(sent);
        return snapshot;
    }
}
