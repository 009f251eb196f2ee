using Microsoft.Extensions.Logging;
using Tenure.Protocols;
using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>
/// One campaign with ZooKeeper's election recipe: see <see cref="ElectionPaths"/>. Its lease is a
/// <see cref="SharedSession"/>.
/// </summary>
internal sealed class ZooKeeperElectionSession(
    ElectionContext context, ElectionPaths paths, ZooKeeperAccess access, SessionPool pool) : IElectionSession
{
    /// <summary>How many times we try to remove the znode before the release fails.</summary>
    private const int ReleaseAttempts = 3;

    private readonly CandidateZnode _znode = new(paths);
    private readonly ElectionZnode _electionZnode = new(paths, access);
    private readonly Backoff _backoff = new(context.Runtime);
    private SharedSession? _lease;
    private QueuedCandidate _own;
    private bool _hasWarned;

    public bool CanRepeatRelease => true;

    private ZooKeeperSession Session => _lease!.Session;

    private ILogger SetupLog => context.OncePerFamily(context.Logger);

    public async Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken)
    {
        MonotonicTime requestedAt = context.Runtime.Clock.Now;
        await pool.CheckCredentialsAsync(cancellationToken);
        _lease = pool.Join(_znode);
        await Session.ConnectAsync(cancellationToken);
        if (!await MayDeleteAsync(cancellationToken))
        {
            // Closing a session needs no permission, but it would end the leaderships of all campaigns in it.
            await ReleaseAsync(cancellationToken);
            _lease = pool.CreateSession(_znode);
            await Session.ConnectAsync(cancellationToken);
        }

        TimeSpan granted = Session.Ticket.Timeout;
        TimeSpan requested = context.Options.LeaseDuration;
        if (granted != requested)
            context.OncePerHost(context.Logger, $"{granted} {requested}").ZooKeeperTimeoutDiffers(context.Name, granted, requested);
        return _lease.Grant(requestedAt);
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
                _znode.Name = _own.Name;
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
    public Task LiftTokensAsync(long above, CancellationToken cancellationToken) => Session.CallAsync(
        ZooKeeperRequest.CreatePersistent(paths.Candidate(TokenOffset.NameOf(above - _own.Czxid)), access),
        cancellationToken,
        ZooKeeperCode.NodeExists);

    public async Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _lease!.RenewAsync(_znode, cancellationToken);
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

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (_lease is null) return;
        for (int left = ReleaseAttempts; ; left--)
        {
            try
            {
                await _lease.LeaveAsync(_znode, cancellationToken);
                return;
            }
            catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.SessionExpired)
            {
                return;
            }
            catch (ZooKeeperException exception) when (exception.IsWorthRetrying && left > 1)
            {
                await _backoff.PauseAsync(cancellationToken);
            }
        }
    }

    /// <summary>
    /// Tests the permissions to find and delete the znode, with a transaction that changes nothing, because its last
    /// step always fails. A check needs the permission to read.
    /// </summary>
    private async Task<bool> MayDeleteAsync(CancellationToken cancellationToken)
    {
        string path = paths.CandidatePrefix(_znode.Mark);
        ZooKeeperRequest probe = ZooKeeperMulti.Of(
            path,
            ZooKeeperRequest.Check(paths.Election),
            ZooKeeperRequest.CreatePersistent(path),
            ZooKeeperRequest.Delete(path),
            ZooKeeperRequest.Check(path));
        try
        {
            await _lease!.ConfirmAsync(probe, context.Runtime.Clock.Now, cancellationToken);
            return true;
        }
        catch (ZooKeeperException exception) when (!exception.IsTransient)
        {
            return false; // If the reason also prevents the campaign, a later request reports it.
        }
    }

    private int IndexOfOwn(IReadOnlyList<QueuedCandidate> queue) =>
        queue.ToList().FindIndex(candidate => ElectionPaths.IsMarked(candidate.Name, _znode.Mark));

    /// <summary>Creates the candidate's znode, unless an earlier attempt whose response was lost has done so.</summary>
    private async Task EnterAsync(CancellationToken cancellationToken)
    {
        ZooKeeperRequest create = ZooKeeperRequest.CreateEphemeralSequential(
            paths.CandidatePrefix(_znode.Mark), context.Options.CandidateId, access);
        _lease!.BeginCreation(_znode);
        while (true)
        {
            try
            {
                if ((await Session.CallAsync(create, cancellationToken, ZooKeeperCode.NoNode)).IsOk) return;
                await _electionZnode.CreateAsync(Session, cancellationToken);
            }
            catch (ZooKeeperException exception) when (exception.IsWorthRetrying)
            {
                await _backoff.PauseAsync(cancellationToken);
                // This server may not have seen yet what another server has executed.
                await RetryAsync(() => Session.CallAsync(ZooKeeperRequest.Sync, cancellationToken), cancellationToken);
                if (IndexOfOwn(await ReadQueueAsync(cancellationToken)) >= 0) return;
            }
        }
    }

    private async Task WarnWhereOpenAsync(CancellationToken cancellationToken)
    {
        if (await RetryAsync(() => _electionZnode.IsOpenAgainstSettingAsync(Session, cancellationToken), cancellationToken))
            SetupLog.ZooKeeperElectionOpen(context.Name, paths.Election);
    }

    private async Task<IReadOnlyList<QueuedCandidate>> ReadQueueAsync(CancellationToken cancellationToken)
    {
        ElectionQueue queue = await RetryAsync(() => ElectionQueue.ReadAsync(Session, paths, cancellationToken), cancellationToken);
        if (queue.ForeignNodes is [var foreignNode, ..] && !_hasWarned)
        {
            _hasWarned = true;
            SetupLog.ZooKeeperStranger(context.Name, paths.Candidate(foreignNode));
        }

        return queue.Candidates;
    }

    private async Task WaitForDeletionAsync(QueuedCandidate candidate, CancellationToken cancellationToken)
    {
        string path = paths.Candidate(candidate.Name);
        // A watch on a deleted znode would stay as long as the connection, so after a change the first read sets none.
        do
        {
            ZooKeeperResponse response = await ExistsAsync(watches: true);
            // Another candidate may have a znode of the same name by now.
            if (!response.IsOk || ZnodeStat.Read(response.Body).Czxid != candidate.Czxid) return;
            await response.Changed.WaitAsync(cancellationToken);
        }
        while ((await ExistsAsync(watches: false)).IsOk);

        Task<ZooKeeperResponse> ExistsAsync(bool watches) => RetryAsync(
            () => Session.CallAsync(ZooKeeperRequest.Exists(path, watches), cancellationToken, ZooKeeperCode.NoNode),
            cancellationToken);
    }

    /// <summary>Retries as long as the session exists.</summary>
    private async Task<T> RetryAsync<T>(Func<Task<T>> attempt, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                T result = await attempt();
                _backoff.Reset();
                return result;
            }
            catch (ZooKeeperException exception) when (exception.IsWorthRetrying)
            {
                await _backoff.PauseAsync(cancellationToken);
            }
        }
    }
}
