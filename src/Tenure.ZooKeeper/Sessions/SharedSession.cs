using Tenure.Protocols;
using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>
/// A session that is the lease of several campaigns: see ADR 50. It lives while any of them renews. So the znode of a
/// campaign that stops renewing does not expire, and the renewals of the others delete it in the ensemble's place.
/// </summary>
/// <param name="duration">The requested timeout.</param>
internal sealed class SharedSession(ZooKeeperEnsemble ensemble, TimeSpan duration)
{
    /// <summary>
    /// The transaction that ends a session lists the paths of all its znodes. A server writes it at any size, but
    /// cannot start again if it is far above <c>jute.maxbuffer</c> (ZOOKEEPER-4306). This is a quarter of that default.
    /// </summary>
    private const int MaxPathBytes = 256 * 1024;

    private readonly Lock _gate = new();
    private readonly SessionContacts _contacts = new();

    /// <summary>The znodes on which a campaign may rely.</summary>
    private readonly ZnodeSet _held = [];

    /// <summary>The znodes on which no campaign relies, until their deletion is confirmed.</summary>
    private readonly ZnodeSet _abandoned = [];

    private Renewal? _renewal;
    private Task _sweep = Task.CompletedTask;
    private bool _isRetired;

    public ZooKeeperSession Session { get; } = new(ensemble, duration);

    /// <summary>Whether no further campaign should ever join.</summary>
    public bool IsOver
    {
        get
        {
            lock (_gate) return _isRetired || Session.IsExpired || IdleTime > Timeout;
        }
    }

    private TimeSpan Timeout => Session.Ticket.Timeout;

    private TimeSpan IdleTime => _contacts.Confirmed is { } last ? ensemble.Clock.Now - last : TimeSpan.Zero;

    private TimeProvider Time => ensemble.Runtime.Time;

    /// <summary>Refuses while a renewal is overdue, because the new leadership could end before its first renewal.</summary>
    public bool TryJoin(CandidateZnode znode)
    {
        lock (_gate)
        {
            bool isFull = _held.PathBytes + _abandoned.PathBytes >= MaxPathBytes;
            if (isFull || IsOver || IdleTime > Timeout / 3) return false;
            _held.Add(znode);
            return true;
        }
    }

    /// <summary>Call it before the znode is created, and after the first <see cref="Grant"/>.</summary>
    public void BeginCreation(CandidateZnode znode)
    {
        lock (_gate)
        {
            znode.MayExist = true;
            znode.KeptAt = Time.GetTimestamp();
        }
    }

    /// <summary>Sends a request to which only the ensemble's leader can respond, and so extends the session.</summary>
    public async Task ConfirmAsync(ZooKeeperRequest request, MonotonicTime sent, CancellationToken cancellationToken)
    {
        await Session.CallAsync(request, cancellationToken, ZooKeeperCode.NoNode);
        lock (_gate)
        {
            _contacts.Confirm(sent, Timeout);
            // Only a confirmation starts a sweep. Its requests would otherwise keep alive a session that should expire.
            if (_sweep.IsCompleted) _sweep = ensemble.Runtime.Run(SweepAsync);
        }
    }

    /// <summary>
    /// Returns a lease that ends no later than the session can. It lasts three quarters of the timeout, so it is renewed
    /// after each quarter. If less time is certain, the lease is older and not shorter, which keeps that interval.
    /// </summary>
    public LeaseGrant Grant(MonotonicTime requestedAt)
    {
        lock (_gate)
        {
            _contacts.Report(Session.OpenedAt);
            TimeSpan certain = _contacts.Reported + Timeout - requestedAt;
            TimeSpan lease = (Timeout - (Timeout / 4)).AtMost(duration);
            return new LeaseGrant(lease, Age: (lease - certain).AtLeast(TimeSpan.Zero));
        }
    }

    /// <inheritdoc cref="IElectionSession.RenewAsync"/>
    public async Task<LeaseGrant> RenewAsync(CandidateZnode znode, CancellationToken cancellationToken)
    {
        MonotonicTime requestedAt = ensemble.Clock.Now;
        Renewal renewal;
        lock (_gate)
        {
            if (_isRetired || !_held.Contains(znode)) return TimeSpan.Zero;
            znode.KeptAt = Time.GetTimestamp();
            renewal = _renewal is not null && CanServe(_renewal, znode) ? _renewal : StartRenewal();
        }

        await renewal.Response.WaitAsync(cancellationToken);
        lock (_gate)
        {
            // Two regular renewals of one campaign are a quarter apart, but their timers are not exact.
            if (znode.RenewedAt is { } previous && renewal.Sent - previous >= Timeout / 5) _contacts.Report(previous);
            znode.RenewedAt = renewal.Sent;
        }

        return Grant(requestedAt);
    }

    /// <summary>
    /// Tries once to remove a campaign's znode; after a failure, the sweeps try too. The last campaign closes the
    /// session, which deletes all of its znodes.
    /// </summary>
    public Task LeaveAsync(CandidateZnode znode, CancellationToken cancellationToken)
    {
        bool isLast;
        lock (_gate)
        {
            Abandon(znode);
            isLast = _held.Count == 0;
            _isRetired |= isLast;
        }

        if (isLast) return Session.CloseAsync(cancellationToken);
        return znode.MayExist ? DeleteAsync(znode, cancellationToken) : Task.CompletedTask;
    }

    /// <summary>The renewals of one burst need only one request.</summary>
    private bool CanServe(Renewal renewal, CandidateZnode znode)
    {
        bool isRecent = ensemble.Clock.Now - renewal.Sent < Timeout.AtMost(duration) / 50;
        return isRecent && !renewal.Response.IsFaulted && renewal.Sent != znode.RenewedAt;
    }

    private Renewal StartRenewal()
    {
        MonotonicTime sent = ensemble.Clock.Now;
        ZooKeeperRequest request = ZooKeeperRequest.Sync with { Renews = Timeout.AtMost(duration) };
        Task response = ensemble.Runtime.Run(() => ConfirmAsync(request, sent, CancellationToken.None));
        return _renewal = new Renewal(sent, response);
    }

    private void Abandon(CandidateZnode znode)
    {
        _held.Remove(znode);
        if (znode.MayExist) _abandoned.Add(znode);
    }

    /// <summary>Whether a session of its own could have expired by now. Each lease that it got has ended before.</summary>
    private bool IsSilent(CandidateZnode znode) => znode.MayExist && Time.GetElapsedTime(znode.KeptAt) > Timeout;

    private async Task SweepAsync()
    {
        CandidateZnode[] abandoned;
        lock (_gate)
        {
            foreach (CandidateZnode silent in _held.Where(IsSilent).ToArray()) Abandon(silent);
            abandoned = [.. _abandoned];
        }

        // The next sweep repeats the deletions that fail.
        await Task.WhenAll(abandoned.Select(znode => DeleteAsync(znode, CancellationToken.None))).SuppressThrowing();
    }

    private async Task DeleteAsync(CandidateZnode znode, CancellationToken cancellationToken)
    {
        try
        {
            await znode.DeleteAsync(Session, cancellationToken);
            lock (_gate) _abandoned.Remove(znode);
        }
        catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.NoAuth)
        {
            // The permission was revoked during the campaign. Only the end of the session can unblock that election.
            lock (_gate) _isRetired = true;
            throw;
        }
    }

    private sealed record Renewal(MonotonicTime Sent, Task Response);
}
