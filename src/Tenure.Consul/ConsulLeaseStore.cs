using Tenure.Leases;

namespace Tenure.Consul;

/// <summary>Stores an election's lease as the lock of a key. It ends with the holder's session.</summary>
internal sealed class ConsulLeaseStore(ElectionContext context, ConsulClient client, ConsulOptions consul) : ILeaseStore<KeySnapshot>
{
    private readonly ElectionKey _key = new(ElectionKey.NameOf(consul.KeyPrefix, context.Name), client);

    private readonly ConsulSessions _sessions = new(
        $"{ElectionKey.NameOf(consul.KeyPrefix, context.Name)}: {context.Options.CandidateId}",
        consul.TermsOf(context.Options.LeaseDuration),
        client);

    public bool ExpiresLeases => true;

    public bool ExtendsLeases => false;

    /// <summary>Consul does not report the end of a lock-delay, so a standby finds it only with its next attempt.</summary>
    public TimeSpan TakeoverDelay =>
        consul.TermsOf(context.Options.LeaseDuration).Takeover + Backoff.DefaultMaxPause - context.Options.LeaseDuration;

    /// <param name="consul">Valid options.</param>
    /// <param name="shared">Connections that other elections use too; null for connections of its own.</param>
    public static IElectionBackend Connect(ElectionContext context, ConsulOptions consul, ConsulAgents? shared = null)
    {
        ConsulClient client = new(consul, ElectionKey.NameOf(consul.KeyPrefix, context.Name), context, shared);
        return new LeaseElectionBackend<KeySnapshot>(context, new ConsulLeaseStore(context, client, consul));
    }

    public Task<KeySnapshot> BeginAttemptAsync(CancellationToken cancellationToken) =>
        _key.ReadAsync(index: 0, TimeSpan.Zero, cancellationToken);

    public Task<KeySnapshot> ReadAsync(CancellationToken cancellationToken) =>
        client.Timeouts.RetryAsync(() => BeginAttemptAsync(cancellationToken));

    public void ThrowIfForeign(KeySnapshot snapshot)
    {
        if (!snapshot.IsOurs) throw client.Errors.NotOurs(snapshot.Entry!.Flags);
    }

    public ILeaseWatch<KeySnapshot> CreateWatch() => new KeyWatch(_key, consul.WaitTime);

    public ILease<KeySnapshot> CreateLease() => new ConsulLease(_key, _sessions, context.Options.CandidateId);

    /// <summary>Destroys the leader's session. The lock-delay begins at that moment.</summary>
    public async Task<bool> TryDeposeAsync(KeySnapshot snapshot, CancellationToken cancellationToken)
    {
        await _sessions.DestroyAsync(snapshot.Session!, cancellationToken);
        return true;
    }

    /// <summary>Frees the lock first, so that there is no lock-delay.</summary>
    public async Task<bool> TryEvictAsync(KeySnapshot snapshot, CancellationToken cancellationToken)
    {
        await _key.FreeAsync(snapshot.Session!, snapshot.Offset, cancellationToken);
        try
        {
            await _sessions.DestroyAsync(snapshot.Session!, cancellationToken);
        }
        catch (LeaderElectionException)
        {
            // The leadership has ended with the lock. A token may be limited to the sessions of its own agent's node.
        }

        return true;
    }

    public IVersionedObject OpenRecord(string key) => new ConsulRecord(client, consul, context.Name, key);

    public void Dispose() => client.Dispose();
}
