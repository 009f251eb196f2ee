using Tenure.Protocols;
using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>
/// One campaign with ZooKeeper's election recipe. Its own ZooKeeper session is the lease: see
/// <see cref="ElectionPaths"/>.
/// </summary>
internal sealed class ZooKeeperElectionSession(
    string election,
    string candidateId,
    TimeSpan duration,
    ElectionPaths paths,
    ZooKeeperAccess access,
    ZooKeeperEnsemble ensemble,
    Backoff backoff)
    : IElectionSession
{
    /// <summary>How many times we try to close the session before we let it expire.</summary>
    private const int ReleaseAttempts = 3;

    private readonly Guid _mark = Guid.NewGuid();
    private readonly ZooKeeperSession _session = new(ensemble, duration);
    private readonly ElectionZnode _electionZnode = new(paths, access);
    private MonotonicTime _lastResponse;
    private QueuedCandidate _own;
    private bool _hasWarned;

    public bool CanRepeatRelease => true;

    /// <summary>
    /// Takes a lease of three quarters of the session's time. The session is renewed after each quarter.
    /// <see cref="RenewAsync"/> explains why the time since the previous renewal does not count.
    /// </summary>
    public async Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken)
    {
        await _session.ConnectAsync(cancellationToken);
        TimeSpan granted = _session.Ticket.Timeout;
        if (granted != duration) ensemble.Logger.ZooKeeperTimeoutDiffers(election, granted, duration);
        return granted - (granted / 4);
    }

    public async Task<long?> StandAsync(CancellationToken cancellationToken)
    {
        try
        {
            await EnterAsync(cancellationToken);
            await WarnWhereOpenAsync(cancellationToken);
            while (true)
            {
                IReadOnlyList<QueuedCandidate> queue = await ReadQueueAsync(cancellationToken);
                int place = IndexOfOwn(queue);
                if (place < 0) return null;
                _own = queue[place];
                if (place == 0) return _own.Token;
                // Watch only the candidate before this one, so that one departure wakes only one candidate. The
                // candidate before may have given up while others still lead.
                await WaitForDeletionAsync(queue[place - 1], cancellationToken);
            }
        }
        catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.SessionExpired)
        {
            return null;
        }
    }

    /// <summary>The offset is a permanent child of the election's znode, so that znode stays too.</summary>
    public Task LiftTokensAsync(long above, CancellationToken cancellationToken) => _session.CallAsync(
        ZooKeeperRequest.CreatePersistent(paths.Candidate(TokenOffset.NameOf(above - _own.Czxid)), access),
        cancellationToken,
        ZooKeeperCode.NodeExists);

    /// <summary>
    /// Renews the session. The ensemble's leader must respond, so a server that has lost the leader cannot. But the
    /// leader learns only from the server's next heartbeat that the session was active, some time after the response. The
    /// leader is sure to know of the previous request. So the lease counts from that request, or from the connection to
    /// this server, which queries the leader about the session.
    /// </summary>
    public async Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken)
    {
        MonotonicTime sent = ensemble.Clock.Now;
        try
        {
            await _session.CallAsync(ZooKeeperRequest.Sync, cancellationToken);
            MonotonicTime lastContact = LastContact();
            if (_lastResponse < sent) _lastResponse = sent;
            return _session.Ticket.Timeout - (lastContact < sent ? sent - lastContact : TimeSpan.Zero);
        }
        catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.SessionExpired)
        {
            return TimeSpan.Zero;
        }
    }

    public async Task WaitForRemovalAsync(CancellationToken cancellationToken)
    {
        try
        {
            await WaitForDeletionAsync(_own, cancellationToken);
        }
        catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.SessionExpired)
        {
            // ZooKeeper deleted the znode together with the session.
        }
    }

    /// <summary>Closes the session. ZooKeeper deletes the znode in the same transaction.</summary>
    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        for (int left = ReleaseAttempts; ; left--)
        {
            try
            {
                await _session.CloseAsync(cancellationToken);
                return;
            }
            catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.SessionExpired)
            {
                return;
            }
            catch (ZooKeeperException exception) when (exception.IsWorthRetrying && left > 1)
            {
                await backoff.PauseAsync(cancellationToken);
            }
        }
    }

    /// <summary>The latest moment at which the ensemble's leader certainly learned of the session.</summary>
    private MonotonicTime LastContact() => _lastResponse < _session.OpenedAt ? _session.OpenedAt : _lastResponse;

    private int IndexOfOwn(IReadOnlyList<QueuedCandidate> queue) =>
        queue.TakeWhile(candidate => !ElectionPaths.IsMarked(candidate.Name, _mark)).Count() is var place
            && place < queue.Count ? place : -1;

    /// <summary>Creates the candidate's znode, unless an earlier attempt whose response was lost has done so.</summary>
    private async Task EnterAsync(CancellationToken cancellationToken)
    {
        ZooKeeperRequest create = ZooKeeperRequest.CreateEphemeralSequential(paths.CandidatePrefix(_mark), candidateId, access);
        while (true)
        {
            try
            {
                if ((await _session.CallAsync(create, cancellationToken, ZooKeeperCode.NoNode)).IsOk) return;
                await _electionZnode.CreateAsync(_session, cancellationToken);
            }
            catch (ZooKeeperException exception) when (exception.IsWorthRetrying)
            {
                await backoff.PauseAsync(cancellationToken);
                // This server may not have seen yet what another server has executed.
                await PersistAsync(() => _session.CallAsync(ZooKeeperRequest.Sync, cancellationToken), cancellationToken);
                if (IndexOfOwn(await ReadQueueAsync(cancellationToken)) >= 0) return;
            }
        }
    }

    private async Task WarnWhereOpenAsync(CancellationToken cancellationToken)
    {
        if (await PersistAsync(() => _electionZnode.IsOpenAgainstSettingAsync(_session, cancellationToken), cancellationToken))
            ensemble.Logger.ZooKeeperElectionOpen(election, paths.Election);
    }

    private async Task<IReadOnlyList<QueuedCandidate>> ReadQueueAsync(CancellationToken cancellationToken)
    {
        ElectionQueue queue = await PersistAsync(() => ElectionQueue.ReadAsync(_session, paths, cancellationToken), cancellationToken);
        if (queue.ForeignNodes is [var foreignNode, ..] && !_hasWarned)
        {
            _hasWarned = true;
            ensemble.Logger.ZooKeeperStranger(election, paths.Candidate(foreignNode));
        }

        return queue.Candidates;
    }

    private async Task WaitForDeletionAsync(QueuedCandidate candidate, CancellationToken cancellationToken)
    {
        ZooKeeperRequest existsRequest = ZooKeeperRequest.Exists(paths.Candidate(candidate.Name), watches: true);
        while (true)
        {
            ZooKeeperResponse response = await PersistAsync(
                () => _session.CallAsync(existsRequest, cancellationToken, ZooKeeperCode.NoNode), cancellationToken);
            // Another candidate may have a znode of the same name by now.
            if (!response.IsOk || ZnodeStat.Read(response.Body).Czxid != candidate.Czxid) return;
            await response.Changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Retries as long as the session exists.</summary>
    private async Task<T> PersistAsync<T>(Func<Task<T>> attempt, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                T result = await attempt();
                backoff.Reset();
                return result;
            }
            catch (ZooKeeperException exception) when (exception.IsWorthRetrying)
            {
                await backoff.PauseAsync(cancellationToken);
            }
        }
    }
}
