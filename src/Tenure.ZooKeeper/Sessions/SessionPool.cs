using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>
/// The sessions of all candidates with equal settings: usually one for their campaigns, and one for their reads and
/// records. These are separate, because a read must not extend a lease.
/// </summary>
internal sealed class SessionPool(ZooKeeperEnsemble ensemble, TimeSpan duration) : IDisposable
{
    private static readonly SharedResource<Key, SessionPool> All = new();

    private readonly Lock _gate = new();
    private readonly List<SharedSession> _shared = [];
    private ZooKeeperSession _reader = new(ensemble, duration);
    private Task _credentialCheck = Task.CompletedTask;
    private (string Scheme, string? Data)? _credentials;

    /// <summary>Only reads keep this session alive. If it has expired, the next read creates a new one.</summary>
    public ZooKeeperSession Reader
    {
        get
        {
            lock (_gate)
            {
                if (_reader.IsExpired) _reader = new ZooKeeperSession(ensemble, duration);
                return _reader;
            }
        }
    }

    /// <param name="options">Valid options.</param>
    public static SharedResource<Key, SessionPool>.Handle Acquire(
        ElectionContext context, ZooKeeperOptions options, ZooKeeperAddress address)
    {
        TimeSpan duration = context.Options.LeaseDuration;
        // A lease must last longer than one server's timeout and the connection to the next.
        TimeSpan timeout = options.AttemptTimeout.AtMost(duration / 3);
        string credentials = $"{options.UseTls}\n{options.TlsFiles}\n{options.AuthScheme}\n{options.AuthData}";
        TimeSpan? given = options.GivenAttemptTimeout?.AtMost(timeout);
        return All.Acquire(new Key(context.Runtime, string.Join(',', address.Servers), credentials, duration, given), Create);

        SessionPool Create()
        {
            AttemptTimeouts timeouts = new(timeout, isFixed: given is not null, () => address.Servers.Count, context.Runtime.Time);
            ZooKeeperEnsemble ensemble = new(address.Servers, timeouts.Follow(duration), context.Runtime, context.Log)
            {
                Greeting = ZooKeeperGreeting.Of(options),
            };
            return new SessionPool(ensemble, duration);
        }
    }

    /// <summary>
    /// Closes the present sessions to further campaigns if the credentials have changed. A connection keeps those that
    /// it began with, so it would create elections that only the former password may enter.
    /// </summary>
    public async Task CheckCredentialsAsync(CancellationToken cancellationToken)
    {
        Task check;
        lock (_gate)
        {
            if (_credentialCheck.IsCompleted) _credentialCheck = ensemble.Runtime.RunBlocking(CheckCredentials);
            check = _credentialCheck;
        }

        // The user's code provides them. If it hangs, the campaign continues with those that the session has.
        using TimeoutScope timeout = ensemble.Runtime.StartTimeout(ensemble.Timeouts.Usual, cancellationToken);
        await check.WaitAsync(timeout.Token).SuppressThrowing();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Adds a campaign to the oldest session that accepts it, so that surplus ones end. It sends nothing.</summary>
    public SharedSession Join(CandidateZnode znode)
    {
        lock (_gate)
        {
            _shared.RemoveAll(session => session.IsOver);
            foreach (SharedSession session in _shared)
            {
                if (session.TryJoin(znode)) return session;
            }

            SharedSession created = CreateSession(znode);
            _shared.Add(created);
            return created;
        }
    }

    /// <summary>Creates a session that has only this campaign.</summary>
    public SharedSession CreateSession(CandidateZnode znode)
    {
        SharedSession session = new(ensemble, duration);
        session.TryJoin(znode);
        return session;
    }

    public void Dispose() => ensemble.Dispose();

    private void CheckCredentials()
    {
        (string, string?) present = ensemble.Greeting.ReadCredentials();
        lock (_gate)
        {
            if (_credentials is { } former && former != present) _shared.Clear();
            _credentials = present;
        }
    }

    /// <param name="Runtime">Each host has one, and so has each candidate without a host, together with its seats.</param>
    internal sealed record Key(
        ElectionRuntime Runtime, string Servers, string Credentials, TimeSpan LeaseDuration, TimeSpan? AttemptTimeout);
}
