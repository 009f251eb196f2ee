using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.Extensions.Logging;
using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>One candidate's access to an election on ZooKeeper.</summary>
internal sealed class ZooKeeperElectionBackend : IElectionBackend
{
    /// <summary>How many times a read of the leader tries all servers before it fails.</summary>
    private const int Rounds = 2;

    private readonly string _election;
    private readonly LeaderElectionOptions _options;
    private readonly ElectionPaths _paths;
    private readonly ZooKeeperEnsemble _ensemble;
    private readonly ZooKeeperAccess _access;
    private readonly Lock _gate = new();
    private ZooKeeperSession _reader;

    /// <param name="election">The election's name.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="zooKeeper">Valid options.</param>
    /// <param name="runtime">The clock for the timeouts, and the random numbers for the pauses.</param>
    /// <param name="logger">Logs servers that failed.</param>
    public ZooKeeperElectionBackend(
        string election, LeaderElectionOptions options, ZooKeeperOptions zooKeeper, ElectionRuntime runtime, ILogger logger)
    {
        if (ZooKeeperAddress.TryParse(zooKeeper.ConnectString, out ZooKeeperAddress? address) is { } problem)
            throw new ArgumentException(problem, nameof(zooKeeper));

        _election = election;
        _options = options;
        _paths = new ElectionPaths(address.Chroot, election);
        // A lease must last longer than one server's timeout and the connection to the next.
        TimeSpan timeout = new(Math.Min(zooKeeper.AttemptTimeout.Ticks, options.LeaseDuration.Ticks / 3));
        _ensemble = new ZooKeeperEnsemble(address.Servers, timeout, runtime, logger) { Greeting = ZooKeeperGreeting.Of(zooKeeper) };
        _access = zooKeeper.Access;
        _reader = new ZooKeeperSession(_ensemble, options.LeaseDuration);
    }

    /// <summary>
    /// The session for reading the leader. Only reads keep it alive. If it has expired, the next read creates a new
    /// one.
    /// </summary>
    private ZooKeeperSession Reader
    {
        get
        {
            lock (_gate) return _reader.IsExpired ? _reader = new ZooKeeperSession(_ensemble, _options.LeaseDuration) : _reader;
        }
    }

    BackendCapabilities IElectionBackend.Capabilities =>
        new() { HasQueue = true, DeposeAsync = DeposeAsync, WarmUpAsync = InMemoryWarmUp.RunAsync };

    public IElectionSession OpenSession() => new ZooKeeperElectionSession(
        _election, _options.CandidateId, _options.LeaseDuration, _paths, _access, _ensemble, NewBackoff());

    public async Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken) => (await PollAsync(cancellationToken)).Leader;

    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ReadRetry retry = new(_election, _ensemble.Runtime, _ensemble.Logger);
        while (true)
        {
            Snapshot seen = await retry.RunAsync(token => PollAsync(Reader, watches: true, token), cancellationToken);
            yield return seen.Leader;
            await seen.Session.KeepAliveUntilAsync(seen.Changed, cancellationToken);
        }
    }

    public async Task<LeaderInfo?> DeposeAsync(CancellationToken cancellationToken)
    {
        Snapshot seen = await PollAsync(cancellationToken);
        if (seen.Znode is not null) await TryDeleteAsync(seen, cancellationToken);
        return seen.Leader;
    }

    /// <summary>The name of a znode contains the id of its campaign, so a late request deletes no other one.</summary>
    public async Task<bool> TryEvictAsync(LeaderInfo leader, CancellationToken cancellationToken) =>
        await PollAsync(cancellationToken) is var seen && seen.Leader == leader && await TryDeleteAsync(seen, cancellationToken);

    public IVersionedObject OpenRecord(string key) =>
        new ZooKeeperRecord(() => Reader, _paths.Record(key), _access, _ensemble.Runtime);

    public void Dispose() => _ensemble.Dispose();

    private static async Task<bool> TryDeleteAsync(Snapshot seen, CancellationToken cancellationToken) =>
        (await seen.Session.CallAsync(ZooKeeperRequest.Delete(seen.Znode!), cancellationToken, ZooKeeperCode.NoNode)).IsOk;

    private Backoff NewBackoff() => new(_ensemble.Runtime);

    private async Task<Snapshot> PollAsync(CancellationToken cancellationToken)
    {
        Backoff backoff = NewBackoff();
        for (int left = Rounds; ; left--)
        {
            try
            {
                return await PollAsync(Reader, watches: false, cancellationToken);
            }
            catch (ZooKeeperException exception) when (exception.IsTransient && left > 1)
            {
                await backoff.PauseAsync(cancellationToken);
            }
        }
    }

    /// <summary>
    /// Reads the leader. If there is one, only its znode is watched, because nothing changes until it disappears.
    /// </summary>
    private async Task<Snapshot> PollAsync(ZooKeeperSession session, bool watches, CancellationToken cancellationToken)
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
