using Tenure.Leases;

namespace Tenure.Consul;

/// <summary>The session and the lock of one campaign. While another candidate leads, it has no session.</summary>
internal sealed class ConsulLease(ElectionKey key, ConsulSessions sessions, string candidateId) : ILease<KeySnapshot>
{
    private string? _session;
    private long _offset;
    private KeyTenure? _tenure;

    public bool IsHeldIn(KeySnapshot snapshot) =>
        !snapshot.IsFree && (_tenure is null ? snapshot.Session == _session : snapshot.Tenure == _tenure);

    public async Task<long?> TryTakeAsync(KeySnapshot snapshot, CancellationToken cancellationToken)
    {
        if (_session is null || !await sessions.RenewAsync(_session, CancellationToken.None))
            _session = await sessions.CreateAsync();
        _offset = snapshot.Offset; // The release needs it, also if the response to the lock is lost.
        if (await key.LockAsync(snapshot, _session, candidateId) is not { } locked) return null;
        _tenure = KeyTenure.Of(locked);
        return locked.ModifyIndex + _offset;
    }

    /// <summary>
    /// Destroys this candidate's session while another candidate holds the key. A free key may be in its lock-delay, whose end Consul
    /// does not report, so the session stays then.
    /// </summary>
    public async Task WaitAsStandbyAsync(KeySnapshot snapshot, CancellationToken cancellationToken)
    {
        if (_session is not { } session || snapshot.IsFree || IsHeldIn(snapshot)) return;
        // A request that fails may still arrive, so no later attempt may lock with this session.
        _session = null;
        try
        {
            await sessions.DestroyAsync(session, cancellationToken);
        }
        catch (LeaderElectionException exception) when (exception.IsTransient)
        {
            // This session holds no lock, and expires.
        }
    }

    public Task LiftTokensAsync(long token, long above, CancellationToken cancellationToken)
    {
        _offset += above - token;
        return key.FreeAsync(_session!, _offset, cancellationToken);
    }

    public Task<bool> RenewAsync(CancellationToken cancellationToken) =>
        sessions.RenewAsync(_session!, cancellationToken);

    /// <summary>
    /// Frees the lock before it destroys the session. Consul treats a session that is destroyed with a lock as
    /// invalidated, and the next leader would have to wait for the lock-delay.
    /// </summary>
    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (_session is not { } session) return;
        await key.FreeAsync(session, _offset, cancellationToken);
        await sessions.DestroyAsync(session, cancellationToken);
    }
}
