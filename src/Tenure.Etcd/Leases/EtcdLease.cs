using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Tenure.Protocols;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// One lease on the cluster, which several candidates of this process share. One renewal serves all who ask at
/// about the same time, and each learns how old its response is. If a candidate stops renewing, its key moves to a
/// separate lease, which expires by the cluster's clock although the other candidates keep this one alive.
/// </summary>
/// <param name="id">The lease's id. The client chooses it, so that it can repeat a request whose response was lost
/// without creating a second lease.</param>
/// <param name="duration">The requested duration.</param>
/// <param name="client">The cluster.</param>
/// <param name="runtime">Runs the requests. Its clock also measures the candidates' leaderships.</param>
/// <param name="logger">Logs clean-ups that threw an exception.</param>
internal sealed class EtcdLease(long id, TimeSpan duration, EtcdClient client, ElectionRuntime runtime, ILogger logger)
{
    /// <summary>
    /// How long other candidates may use a response: a quarter of the usual interval between renewals. A candidate that
    /// renews ten times in each lease still gets a new response each time.
    /// </summary>
    private readonly TimeSpan _fresh = duration / 12;

    private readonly Lock _gate = new();
    private readonly List<LeaseShare> _shares = [];
    private readonly LeftKeys _left = new(client, id);
    private readonly SilentKeys _silent = new(client, duration, runtime);
    private Task<LeaseResult>? _attempt;
    private MonotonicTime _attemptBegan;
    private LeaseResult _last;
    private long _joined;
    private int _sweepsDue;
    private bool _isGranted;
    private bool _isOver;

    /// <summary>Whether a candidate has left whose key may still exist.</summary>
    private bool _isAnyLeft;

    public long Id => id;

    /// <summary>
    /// Adds a candidate. Returns null if this lease accepts no new candidates. That includes a lease whose renewals have long been
    /// unconfirmed: they may still arrive, and ever new campaigns would keep the keys of the former ones alive.
    /// </summary>
    public LeaseShare? TryJoin(string election)
    {
        lock (_gate)
        {
            if (_isOver || (_isGranted && runtime.Clock.Now - _last.Sent > duration)) return null;
            LeaseShare share = new(this, election, ++_joined, runtime.Clock.Now);
            _shares.Add(share);
            return share;
        }
    }

    /// <summary>
    /// Takes or renews the lease. It sends a request, or uses the response to a recent request of another candidate.
    /// </summary>
    public async Task<LeaseGrant> KeepAsync(LeaseShare share, CancellationToken cancellationToken)
    {
        MonotonicTime requestedAt = runtime.Clock.Now;
        LeaseResult result = await RequestAsync(share, requestedAt).WaitAsync(cancellationToken);
        TimeSpan age = requestedAt - result.Sent;
        return new LeaseGrant(result.Granted, age.AtLeast(TimeSpan.Zero));
    }

    /// <summary>Whether the last renewal has looked for the key in vain, perhaps before it was written.</summary>
    public bool WasMissing(ByteString key)
    {
        lock (_gate) return _last.MissingKey == key;
    }

    /// <summary>The cluster reports that the lease does not exist.</summary>
    public void Gone()
    {
        lock (_gate) _isOver = true;
    }

    /// <summary>
    /// Removes a candidate and its key. The last candidate to leave revokes the lease, and nobody can join it after
    /// that.
    /// </summary>
    public async Task LeaveAsync(LeaseShare share, CancellationToken cancellationToken)
    {
        bool isLast;
        Task granting;
        lock (_gate)
        {
            Remove(share);
            isLast = _shares.Count == 0;
            _isOver |= isLast;
            granting = !_isGranted && _attempt is { } attempt ? attempt : Task.CompletedTask;
        }

        if (isLast)
        {
            // If the revocation arrived before the grant, it would revoke nothing.
            await granting.WaitAsync(cancellationToken).SuppressThrowing();
            await RevokeAsync(cancellationToken);
        }
        else if (share.HasCampaigned) await client.DeleteRangeAsync(new DeleteRangeRequest { Key = share.Key }, cancellationToken);
    }

    private Task<LeaseResult> RequestAsync(LeaseShare share, MonotonicTime requestedAt)
    {
        lock (_gate)
        {
            // The clean-up has given up this candidate. So its leadership is over, whatever happens to the lease.
            if (_isOver || !_shares.Contains(share)) return Task.FromResult(new LeaseResult(requestedAt, TimeSpan.Zero));
            share.Kept = requestedAt;
            // The response to an old renewal would leave too little time for the next one.
            if (_attempt is { IsCompleted: false } && (!_isGranted || requestedAt - _attemptBegan < duration / 6)) return _attempt;
            if (_isGranted && requestedAt - _last.Sent < _fresh && !share.IsDebugged) return Task.FromResult(_last);
            _attemptBegan = requestedAt;
            return _attempt = runtime.Run(() => AttemptAsync(share));
        }
    }

    /// <param name="share">The requesting candidate. A renewal reads its key.</param>
    private async Task<LeaseResult> AttemptAsync(LeaseShare share)
    {
        MonotonicTime sent = runtime.Clock.Now;
        try
        {
            (long seconds, bool isKeyMissing) = _isGranted
                ? await client.KeepAliveAsync(id, share.Key, UsualDuration(share), CancellationToken.None)
                : (await GrantAsync(share), false);
            LeaseResult result = new(sent, TimeSpan.FromSeconds(seconds), isKeyMissing ? share.Key : null);
            lock (_gate)
            {
                if (!_isGranted || _last.Sent <= sent) _last = result;
                _isGranted = true;
                _isOver |= result.Granted <= TimeSpan.Zero;
            }

            _ = runtime.Run(SweepAsync);
            return result;
        }
        catch (EtcdException exception) when (exception.Status.Code == GrpcStatusCode.PermissionDenied)
        {
            throw share.PermissionDenied(exception);
        }
    }

    private TimeSpan UsualDuration(LeaseShare share) => share.IsDebugged ? duration - DebugLease.Extension : duration;

    private async Task<long> GrantAsync(LeaseShare share)
    {
        try
        {
            LeaseGrantRequest request = new() { ID = id, TTL = (long)Math.Ceiling(duration.TotalSeconds) };
            return (await client.LeaseGrantAsync(request, CancellationToken.None)).TTL;
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.LeaseExists)
        {
            // An earlier attempt succeeded, but its response was lost.
            return (await client.KeepAliveAsync(id, share.Key, UsualDuration(share), CancellationToken.None)).Seconds;
        }
    }

    private async Task RevokeAsync(CancellationToken cancellationToken)
    {
        try
        {
            await client.LeaseRevokeAsync(new LeaseRevokeRequest { ID = id }, cancellationToken);
        }
        catch (EtcdException exception) when (exception.Status.Code == GrpcStatusCode.NotFound)
        {
            // The lease has expired or was revoked, and its keys were deleted with it.
        }
        catch (EtcdException exception) when (exception.IsTransient && !_isGranted)
        {
            // Nobody has ever confirmed the lease. If it exists, the response was lost, and the lease expires.
        }
    }

    private void Remove(LeaseShare share)
    {
        _shares.Remove(share);
        _isAnyLeft |= share.HasCampaigned;
    }

    /// <summary>
    /// Cleans up after each confirmed renewal, because without renewals the lease expires and takes all its keys with
    /// it. Only one clean-up runs at a time. Otherwise two could attach the same key to two leases.
    /// </summary>
    private async Task SweepAsync()
    {
        lock (_gate)
        {
            if (++_sweepsDue > 1) return;
        }

        do await SweepOnceAsync();
        while (IsSweepDue());
    }

    /// <summary>Whether another clean-up is due. One run is enough for all requests that came during the last one.</summary>
    private bool IsSweepDue()
    {
        lock (_gate) return (_sweepsDue = Math.Min(_sweepsDue - 1, 1)) > 0;
    }

    /// <summary>Runs one clean-up. It never fails, because later clean-ups would otherwise wait forever.</summary>
    private async Task SweepOnceAsync()
    {
        bool isAnyLeft;
        lock (_gate)
        {
            MonotonicTime now = runtime.Clock.Now;
            foreach (LeaseShare silent in _shares.Where(share => now - share.Kept > duration).ToArray())
            {
                Remove(silent);
                if (silent.HasCampaigned) _silent.Add(silent.Key);
            }

            isAnyLeft = _isAnyLeft;
        }

        try
        {
            await _silent.LetRunOutAsync();
            if (isAnyLeft) await _left.DeleteAsync(Wanted);
        }
        catch (Exception exception)
        {
            logger.SweepThrew(exception);
        }
    }

    /// <summary>The keys of the present candidates, and the keys that shall expire.</summary>
    private HashSet<ByteString> Wanted()
    {
        lock (_gate) return [.. _shares.Where(share => share.HasCampaigned).Select(share => share.Key), .. _silent.All];
    }

    /// <summary>The cluster's response to a request, and when that request was sent.</summary>
    private readonly record struct LeaseResult(MonotonicTime Sent, TimeSpan Granted, ByteString? MissingKey = null);
}
