namespace Tenure.Leases;

/// <summary>
/// One campaign for a single lease. The candidate leads as long as it holds the lease, and writes nothing while it
/// waits.
/// </summary>
/// <param name="nextEviction">Returns a token that is cancelled when this candidate next evicts a leader.</param>
internal sealed class LeaseSession<T>(
    ElectionContext context, ILeaseStore<T> store, Func<CancellationToken> nextEviction) : IElectionSession
    where T : class, ILeaseSnapshot
{
    /// <summary>The attempts of a release while the caller waits. Further attempts run in the background.</summary>
    private const int ReleaseAttempts = 3;

    private readonly ILease<T> _lease = store.CreateLease();
    private readonly Backoff _backoff = new(context.Runtime);
    private LeaseReader<T> _reader = new(context, store);
    private AdmissionQueue.Ticket? _ticket;
    private long _token;

    public bool CanRepeatRelease => true;

    private TimeSpan Duration => store.ExtendsLeases ? context.Options.StoredLease : context.Options.LeaseDuration;

    public async Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _ticket ??= store.Admission?.Enter(isTakeover: _reader.HasRead);
        if (_ticket is { IsAdmitted: false })
        {
            // The caller counts the lease from before its call, so the attempt is left to the next call.
            await _ticket.WaitAsync(cancellationToken);
            return null;
        }

        CancellationToken evicted = nextEviction();
        T snapshot;
        bool isAvailable;
        try
        {
            snapshot = await store.BeginAttemptAsync(cancellationToken);
            isAvailable = IsAvailable(snapshot);
            if (isAvailable && await _lease.TryTakeAsync(snapshot, cancellationToken) is { } token)
            {
                _token = token;
                return Duration;
            }
        }
        finally
        {
            _ticket?.Dispose();
            _ticket = null;
        }

        if (isAvailable || !_reader.HasRead) snapshot = await _reader.ReadAsync(cancellationToken);
        await WaitAsStandbyAsync(snapshot, evicted, cancellationToken);
        return null;
    }

    /// <summary>The token came with the lease, so there is nothing to wait for.</summary>
    public Task<long?> StandAsync(CancellationToken cancellationToken) => Task.FromResult<long?>(_token);

    public Task LiftTokensAsync(long above, CancellationToken cancellationToken) =>
        _lease.LiftTokensAsync(_token, above, cancellationToken);

    public async Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken) =>
        await _lease.RenewAsync(cancellationToken) ? Duration : TimeSpan.Zero;

    public async Task WaitForRemovalAsync(CancellationToken cancellationToken)
    {
        using LeaseReader<T> disposed = _reader;
        if (context.IsShortLived && !await context.Runtime.TryDelayAsync(context.UsualShortLife, cancellationToken)) return;
        while (true)
        {
            try
            {
                T snapshot = await _reader.ReadAsync(cancellationToken);
                while (_lease.IsHeldIn(snapshot))
                    snapshot = await _reader.ReadNextAsync(snapshot, trusts: _lease.IsHeldIn, cancellationToken);
                return;
            }
            catch (LeaderElectionException)
            {
                // A failed read proves no removal. The leadership lasts until its deadline, which the library checks.
                await _backoff.PauseAsync(cancellationToken);
            }
        }
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        _ticket?.Dispose();
        _reader.Dispose();
        long began = context.Runtime.Time.GetTimestamp();
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await _lease.ReleaseAsync(cancellationToken);
                return;
            }
            catch (LeaderElectionException exception) when (exception.IsTransient
                && attempt < ReleaseAttempts && context.Runtime.Time.GetElapsedTime(began) < store.ReleaseTime)
            {
                await _backoff.PauseAsync(cancellationToken);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient && _token == 0)
            {
                // The library repeats only the release of a lease that it knows of. But a take whose response was lost
                // blocks all candidates too.
                RepeatedRelease.Start(ReleaseIfHeldAsync, RepeatedRelease.MaxTime, error => error.IsTransient, context.Runtime);
                throw;
            }
        }
    }

    /// <summary>
    /// Writes only if the take has arrived. Otherwise each failed campaign would keep trying while the store refuses
    /// writes, and a late attempt could create a lost record anew, free, under another leader.
    /// </summary>
    private async Task ReleaseIfHeldAsync()
    {
        if (_lease.IsHeldIn(await store.ReadAsync(CancellationToken.None))) await _lease.ReleaseAsync(CancellationToken.None);
    }

    /// <summary>
    /// Whether the lease has expired, or is this campaign's own. The campaign finds itself as the holder if the response to its last
    /// attempt was lost.
    /// </summary>
    private bool IsAvailable(T snapshot)
    {
        store.ThrowIfForeign(snapshot);
        return snapshot.Remaining <= TimeSpan.Zero || _lease.IsHeldIn(snapshot);
    }

    private async Task WaitAsStandbyAsync(T snapshot, CancellationToken evicted, CancellationToken cancellationToken)
    {
        await _lease.WaitAsStandbyAsync(snapshot, cancellationToken);
        try
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, evicted);
            await WaitForTurnAsync(snapshot, either.Token);
        }
        catch (OperationCanceledException) when (evicted.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            // A watch cannot continue after a cancellation.
            _reader.Dispose();
            _reader = new(context, store);
        }
    }

    /// <summary>Returns when a new attempt to take the lease makes sense.</summary>
    private async Task WaitForTurnAsync(T snapshot, CancellationToken cancellationToken)
    {
        if (IsAvailable(snapshot))
        {
            // A faster candidate has already left, or the store refuses for a reason that a read does not show.
            await _backoff.PauseAsync(cancellationToken);
            return;
        }

        _backoff.Reset();
        // A late snapshot does no harm here, because the next attempt checks the stored lease.
        for (T? next = snapshot; next is not null; next = await _reader.JitterAsync(next, cancellationToken))
        {
            while (!IsAvailable(next)) next = await ReadNextAsync(next, cancellationToken);
        }
    }

    private async Task<T> ReadNextAsync(T held, CancellationToken cancellationToken)
    {
        if (!DebugMark.IsIn(held.Leader?.CandidateId)) return await _reader.ReadNextAsync(held, trusts: _ => true, cancellationToken);

        // An eviction must not rely on a late snapshot.
        T read = await _reader.ReadAsync(cancellationToken);
        if (IsAvailable(read)) return read;
        bool isAbandoned = DebugLease.IsAbandoned(read.Leader?.CandidateId, read.Remaining, context.Options);
        if (isAbandoned && await store.TryEvictAsync(read, cancellationToken))
            read = await _reader.ReadAsync(cancellationToken);
        if (!IsAvailable(read)) await context.Runtime.DelayAsync(DebugLease.PollInterval, cancellationToken);
        return read;
    }
}
