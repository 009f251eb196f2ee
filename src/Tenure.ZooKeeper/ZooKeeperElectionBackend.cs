using System.Runtime.CompilerServices;
using System.Text;
using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>One candidate's access to an election on ZooKeeper.</summary>
internal sealed class ZooKeeperElectionBackend : IElectionBackend
{
    /// <summary>How many times a read of the leader tries all servers before it fails.</summary>
    private const int Rounds = 2;

    /// <summary>Sessions expire only at a tick. The servers do not report their <c>tickTime</c>.</summary>
    private static readonly TimeSpan UsualTick = TimeSpan.FromSeconds(2);

    private readonly ElectionContext _context;
    private readonly ElectionPaths _paths;
    private readonly ZooKeeperAccess _access;
    private readonly CancellationTokenSource _disposed = new();
    private readonly CandidateLifetime _lifetime;
    private readonly SharedResource<SessionPool.Key, SessionPool>.Handle _pool;

    /// <param name="zooKeeper">Valid options.</param>
    public ZooKeeperElectionBackend(ElectionContext context, ZooKeeperOptions zooKeeper)
    {
        if (ZooKeeperAddress.TryParse(zooKeeper.ConnectString, out ZooKeeperAddress? address) is { } problem)
            throw new ArgumentException(problem, nameof(zooKeeper));

        _context = context;
        _paths = new ElectionPaths(address.Chroot, context.Name);
        _access = zooKeeper.Access;
        _lifetime = new CandidateLifetime($"ZooKeeper at {address.Servers[0].Host}:{address.Servers[0].Port}", _disposed.Token);
        _pool = SessionPool.Acquire(context, zooKeeper, address);
    }

    BackendCapabilities IElectionBackend.Capabilities =>
        new() { HasQueue = true, DeposeAsync = DeposeAsync, WarmUpAsync = InMemoryWarmUp.RunAsync, TakeoverDelay = UsualTick };

    public IElectionSession OpenSession() =>
        new CandidateBoundSession(new ZooKeeperElectionSession(_context, _paths, _access, _pool.Value), _lifetime);

    public async Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken) => (await PollAsync(cancellationToken)).Leader;

    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ReadRetry retry = new(_context);
        while (true)
        {
            Snapshot seen = await retry.RunAsync(token => PollOnceAsync(watches: true, token), cancellationToken);
            yield return seen.Leader;
            await _lifetime.RunAsync(token => seen.Session.KeepAliveUntilAsync(seen.Changed, token), cancellationToken);
        }
    }

    public async Task<LeaderInfo?> DeposeAsync(CancellationToken cancellationToken)
    {
        Snapshot seen = await PollAsync(cancellationToken);
        if (seen.Znode is not null) await TryDeleteAsync(seen, cancellationToken);
        return seen.Leader;
    }

    /// <summary>The name of a znode contains the id of its campaign, so a late request deletes no other one.</summary>
    public async Task<bool> TryEvictAsync(LeaderInfo leader, CancellationToken cancellationToken)
    {
        Snapshot seen = await PollAsync(cancellationToken);
        return seen.Leader == leader && await TryDeleteAsync(seen, cancellationToken);
    }

    public IVersionedObject OpenRecord(string key) =>
        new ZooKeeperRecord(_pool.Value, _paths.Record(key), _access, _context.Runtime);

    public void Dispose()
    {
        _disposed.Cancel();
        _pool.Dispose();
    }

    private static async Task<bool> TryDeleteAsync(Snapshot seen, CancellationToken cancellationToken) =>
        (await seen.Session.CallAsync(ZooKeeperRequest.Delete(seen.Znode!), cancellationToken, ZooKeeperCode.NoNode)).IsOk;

    private async Task<Snapshot> PollAsync(CancellationToken cancellationToken)
    {
        Backoff backoff = new(_context.Runtime);
        for (int left = Rounds; ; left--)
        {
            try
            {
                return await PollOnceAsync(watches: false, cancellationToken);
            }
            catch (ZooKeeperException exception) when (exception.IsTransient && left > 1)
            {
                await backoff.PauseAsync(cancellationToken);
            }
        }
    }

    private Task<Snapshot> PollOnceAsync(bool watches, CancellationToken cancellationToken) =>
        _lifetime.RunAsync(token => ReadLeaderAsync(_pool.Value.Reader, watches, token), cancellationToken);

    /// <summary>
    /// Reads the leader. If there is one, only its znode is watched, because nothing changes until it disappears.
    /// </summary>
    private async Task<Snapshot> ReadLeaderAsync(ZooKeeperSession session, bool watches, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (await FirstAsync(session, cancellationToken) is { } first)
            {
                string znode = _paths.Candidate(first.Name);
                ZooKeeperResponse data = await session.CallAsync(
                    ZooKeeperRequest.GetData(znode, watches), cancellationToken, ZooKeeperCode.NoNode);
                if (data.IsOk) return new Snapshot(
                    new LeaderInfo(Encoding.UTF8.GetString(data.Body.Buffer()), first.Token), znode, data.Changed, session);
                continue;
            }

            Task changed = await WatchEmptyAsync(session, watches, cancellationToken);
            // A candidate may have joined before the watch existed.
            if (await FirstAsync(session, cancellationToken) is null) return new Snapshot(null, null, changed, session);
        }
    }

    /// <summary>Returns a task that completes when the election gets a child, or is created.</summary>
    private async Task<Task> WatchEmptyAsync(ZooKeeperSession session, bool watches, CancellationToken cancellationToken)
    {
        ZooKeeperResponse response = await session.CallAsync(
            ZooKeeperRequest.GetChildren(_paths.Election, watches), cancellationToken, ZooKeeperCode.NoNode);
        if (!response.IsOk)
            response = await session.CallAsync(ZooKeeperRequest.Exists(_paths.Election, watches), cancellationToken, ZooKeeperCode.NoNode);
        return response.Changed;
    }

    private async Task<QueuedCandidate?> FirstAsync(ZooKeeperSession session, CancellationToken cancellationToken) =>
        (await ElectionQueue.ReadAsync(session, _paths, cancellationToken)).Candidates is [var first, ..] ? first : null;

    /// <summary>The leader at the moment of a read.</summary>
    /// <param name="Leader">The leader, or null if nobody leads.</param>
    /// <param name="Znode">The leader's znode.</param>
    /// <param name="Changed">Completes when there may be a new leader, and when the connection is lost.</param>
    /// <param name="Session">The session that has the watch.</param>
    private readonly record struct Snapshot(LeaderInfo? Leader, string? Znode, Task Changed, ZooKeeperSession Session);
}
