using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Tenure.Node.Disk;
using Tenure.Node.Integrity;
using Tenure.Node.Leases;
using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Node.Watches;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Raft.Rosters;
using Tenure.Store;

namespace Tenure.Node;

/// <summary>
/// A running member of the cluster, with its threads, files and sockets. All methods may be called from any thread.
/// </summary>
internal sealed class ClusterNode : IClusterNode, IAsyncDisposable
{
    /// <summary>How long a stop waits for the disk. Everything that was acknowledged is durable already.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(20);

    private readonly NodeOptions _options;
    private readonly NodeLoop _loop;
    private readonly TcpPeerNetwork? _network;
    private readonly DirectoryDisk _disk;
    private readonly TimeProvider _time;
    private readonly SharedReads _reads;
    private ulong _lastNumber;
    private Task<bool>? _handOver;
    private Task? _disconnected;

    private ClusterNode(
        NodeOptions options,
        NodeLoop loop,
        TcpPeerNetwork? network,
        DirectoryDisk disk,
        TimeProvider time,
        ILogger logger,
        ulong firstNumber)
    {
        (_options, _loop, _network, _disk, _time, _lastNumber) = (options, loop, network, disk, time, firstNumber);
        _reads = new SharedReads(RequestRootAsync);
        Watchers = new OpenWatchers(loop);
        Integrity = new IntegrityMonitor(this, loop, time, logger);
        loop.IntegrityEffect += Integrity.CarryOut;
        Operations.Compacted = Observer.Compacted;
        loop.OuterCondition = leader => (Integrity.IsDifferent ? MemberCondition.DataDiffers : 0)
            | (network?.PassesOnlyUrgentFrames(leader) == true ? MemberCondition.CannotForward : 0);
    }

    /// <inheritdoc cref="NodeLoop.StatusChanged"/>
    public event Action? StatusChanged
    {
        add => _loop.StatusChanged += value;
        remove => _loop.StatusChanged -= value;
    }

    /// <inheritdoc cref="NodeLoop.TransactionRefused"/>
    public event Action<TransactionCommand>? TransactionRefused
    {
        add => _loop.TransactionRefused += value;
        remove => _loop.TransactionRefused -= value;
    }

    /// <summary>What this member has noted about itself.</summary>
    public NodeObserver Observer => _loop.Observer;

    public IntegrityMonitor Integrity { get; }

    public OperationCounts Operations => _loop.Core.Outbox.Operations;

    public Transfers SentSnapshots => _loop.Core.Outbox.SentSnapshots;

    public required SnapshotFileCounts SnapshotFiles { get; init; }

    public OpenWatchers Watchers { get; }

    public int PendingProposals => _loop.Core.PendingProposals;

    public StoreRoot Root => _loop.Core.Root;

    public bool IsRootRecent => _loop.Core.IsRootRecent(_loop.Now());

    public Revision WokenThrough => _loop.Core.WokenThrough;

    public NodeStatus Status => _loop.Status;

    public IReadOnlyList<Member> Members => Table.Members;

    public MemberTable Table => _loop.Core.Members;

    public MemoryBudget Memory => _options.Memory;

    /// <summary>Whether the default quota applies: see <see cref="QuotaMark"/>.</summary>
    public bool HasDefaultQuota { get; private set; }

    public TimeSpan RequestTimeout => _loop.Core.RequestTimeout;

    public TimeSpan HeartbeatInterval => _options.EffectiveHeartbeatInterval;

    /// <summary>The configured election timeout, from which the timeouts of requests follow.</summary>
    public TimeSpan ElectionTimeoutMax => _options.ElectionTimeoutMax;

    /// <inheritdoc cref="RaftNode.ElectionTimeout"/>
    public TimeSpan ElectionTimeout => _loop.Core.ElectionTimeout;

    /// <inheritdoc cref="RaftOptions.Tuning"/>
    public TimeoutTuning? Tuning => _options.Tuning;

    /// <summary>How to open a short connection to another member from the thread pool.</summary>
    public PeerStreams PeerStreams => _options.PeerStreams.With(PeerSockets.Asynchronous);

    /// <summary>The other members to which this one is connected.</summary>
    public IEnumerable<NodeId> Connected => _network?.Connected ?? [];

    /// <inheritdoc cref="TcpPeerNetwork.Traffic"/>
    public IEnumerable<PeerTraffic> Traffic => _network?.Traffic ?? [];

    /// <summary>Completes when the node has stopped. It fails if the node stopped because its state cannot be trusted.</summary>
    public Task Completion => _loop.Completion;

    /// <summary>
    /// Completes when the cluster knows this member's URLs for clients, and has confirmed that to this member. From then on the member
    /// serves clients. The result is false if the node stopped before.
    /// </summary>
    public Task<bool> Published { get; private set; } = Task.FromResult(false);

    /// <inheritdoc cref="NodeLoop.Failure"/>
    public Exception? Failure => _loop.Failure;

    /// <summary>Whether the node stopped because the cluster has removed it.</summary>
    public bool IsRemoved => _loop.IsRemoved;

    /// <summary>A switch for tests. It cuts this member off from all others, or ends that.</summary>
    public void CutPeers(bool areCut) => _network?.IsCut = areCut;

    /// <summary>Returns the identity in a data directory; null if the directory contains no data.</summary>
    /// <exception cref="NodeStartException">The directory cannot be used, or its data cannot be read.</exception>
    public static LogIdentity? IdentityIn(string dataDirectory)
    {
        if (!Directory.Exists(dataDirectory)) return null;
        using DirectoryDisk disk = DirectoryDisk.Open(dataDirectory);
        return WriteAheadLog.IdentityIn(disk);
    }

    /// <inheritdoc cref="SnapshotFolder.MembersIn"/>
    /// <exception cref="NodeStartException">The directory cannot be used.</exception>
    public static MemberTable? MembersIn(string dataDirectory)
    {
        using DirectoryDisk disk = DirectoryDisk.Open(dataDirectory);
        return SnapshotFolder.MembersIn(disk);
    }

    /// <exception cref="NodeStartException">The options, the data directory or the endpoint cannot be used.</exception>
    public static ClusterNode Start(NodeOptions options, TimeProvider time, ILogger logger)
    {
        options.Validate();
        List<Socket> listeners = [];
        DirectoryDisk? disk = null;
        try
        {
            foreach (IPEndPoint endpoint in options.ListenForPeers) listeners.Add(TcpPeerNetwork.Listen(endpoint));
            disk = DirectoryDisk.Open(options.DataDirectory);
            disk.MakeFilesPrivate(logger);
            return Start(options, listeners, disk, time, logger);
        }
        catch
        {
            foreach (Socket listener in listeners) listener.Dispose();
            disk?.Dispose();
            throw;
        }
    }

    public async ValueTask<CommandResult> ProposeAsync(Command command, CancellationToken cancellationToken)
    {
        if (Root.Alarms.AwaitsRise) await RiseAsync(cancellationToken);
        command = Root.Access.Address(command);
        return (await ProposeAsync(
            EnvelopeKind.StoreCommand, into => CommandCodec.Write(into, command), cancellationToken, command.IsPlainPut()))!;
    }

    public ValueTask<StoreRoot> ReadAsync(CancellationToken cancellationToken) => _reads.ReadAsync(cancellationToken);

    public async ValueTask<StoreRoot> ReadOrFallBackAsync(CancellationToken cancellationToken)
    {
        try
        {
            var read = new ClientRead { MayFallBack = true };
            await PostAsync(read, cancellationToken);
            return await read.WaitAsync(cancellationToken);
        }
        catch (NodeException) when (Status is { IsUnavailable: true } status
            && !status.Condition.HasFlag(MemberCondition.Stopped) && _loop.Core.WasCurrent)
        {
            // A member whose disk is full or stalls is like one that is cut off, and must still give a backup.
            return Root;
        }
    }

    /// <summary>
    /// Returns the term in which this member leads. A quorum has confirmed this after the call, and this member has
    /// applied everything that was committed before. Returns null if the member does not lead.
    /// </summary>
    public async ValueTask<Term?> ConfirmLeadershipAsync(CancellationToken cancellationToken)
    {
        var question = new ClientLeadership();
        await PostAsync(question, cancellationToken);
        return await question.WaitAsync(cancellationToken);
    }

    public async ValueTask<LeaseQueryResult> QueryLeaseAsync(LeaseQuery query, CancellationToken cancellationToken)
    {
        var question = new ClientLeaseQuestion(NextNumber(), query);
        await PostAsync(question, cancellationToken);
        return await question.WaitAsync(cancellationToken);
    }

    public ValueTask MoveLeaderAsync(NodeId target, CancellationToken cancellationToken) =>
        MoveLeaderAsync(target, term: null, cancellationToken);

    /// <inheritdoc cref="ClientTransfer"/>
    public ValueTask MoveLeaderAsync(NodeId target, Term? term, CancellationToken cancellationToken) =>
        RunAsync(new ClientTransfer(target, term), cancellationToken);

    public ValueTask DefragmentAsync(CancellationToken cancellationToken) => RunAsync(new ClientDefragment(), cancellationToken);

    /// <summary>Returns when this member has applied all compactions that are committed, and has freed their memory.</summary>
    public async ValueTask SweepAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        await RunAsync(new ClientDefragment { IsInMemoryOnly = true }, cancellationToken);
    }

    public async ValueTask<IReadOnlyList<Member>> ChangeMembersAsync(MemberChange request, CancellationToken cancellationToken)
    {
        var change = new ClientMemberChange(NextNumber(), request.Change, request.Caller);
        await PostAsync(change, cancellationToken);
        return await change.WaitAsync(cancellationToken);
    }

    /// <inheritdoc cref="RosterReported"/>
    public void Report(Introduction own, IReadOnlyList<Introduction> others)
    {
        _network?.Relocate(others.Select(other => PeerAddress.TryParse(other.Id, other.Address)).OfType<PeerAddress>());
        _loop.Post(new RosterReported(own, others));
    }

    /// <summary>Stops the node as if the cluster had removed it.</summary>
    public void StopRemoved() => ((IPeerSink)_loop).Removed();

    public IDisposable Watch(KeyRange range, IWatcher watcher, bool seesPast = false) => Watchers.Add(range, watcher, seesPast);

    /// <summary>
    /// Hands the leadership over, if this member has it, and waits until the successor serves requests. Call this before
    /// any other work of a shutdown, which would delay the writes of the whole cluster while this member leads.
    /// </summary>
    public async Task StepDownAsync()
    {
        if (Status.Role == Role.Leader && await (_handOver = HandOverAsync())) await TryReadAsync();
    }

    /// <summary>Closes the port for peers. They then know at once that this member is gone.</summary>
    public Task DisconnectAsync() => _disconnected ??= _network?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <summary>Hands the leadership over, if this member has it, and then stops.</summary>
    public async ValueTask DisposeAsync()
    {
        await (_handOver ?? HandOverAsync());
        await DisconnectAsync();
        await _loop.DisposeAsync();
        try
        {
            await UnlockAsync().WaitAsync(Status.Condition.HasFlag(MemberCondition.DiskStalled) ? ElectionTimeoutMax : CloseTimeout, _time);
        }
        catch (TimeoutException exception)
        {
            Observer.TaskFailed($"close the files in '{_options.DataDirectory}'", exception);
        }

        // The process may start the member again, and a timer or a pooled object may refer to this node for a while.
        if (NodeSupervisor.IsTemporary(Failure)) _loop.Core.DropStore();
    }

    private static ClusterNode Start(NodeOptions options, List<Socket> listeners, DirectoryDisk disk, TimeProvider time, ILogger logger)
    {
        var identity = new LogIdentity(options.ClusterId, options.Id);
        NodeStorage storage = NodeStorage.Open(
            disk,
            identity,
            options.ToFirstSnapshot(),
            (uint)Random.Shared.NextInt64(),
            options.SegmentBytes,
            options.FittedSnapshots.Bytes);
        LogMessages.Recovered(logger, storage.Recovered.State.Term, storage.Snapshot.Last, storage.Recovered.Entries.Count);
        if (storage.Recovered.TornBytes > 0) LogMessages.TornTailCut(logger, storage.Recovered.TornBytes);
        if (storage.Recovered.SkippedDamage is { } damage) LogMessages.DamageSkipped(logger, damage);

        ulong seed = (ulong)Random.Shared.NextInt64();
        var loop = new NodeLoop(options, storage, seed, time, logger);
        TcpPeerNetwork? network = listeners.Count == 0
            ? null
            : TcpPeerNetwork.Start(
                options.ClusterId, options.Id, options.Self.PeerUrls[0], listeners, () => loop.Core.Members, loop, time, logger,
                streams: options.PeerStreams, electionTimeout: options.ElectionTimeoutMax, hooks: options.PeerHooks);

        // The numbers must differ from those before a restart, because old entries with those numbers may still be
        // applied.
        var node = new ClusterNode(options, loop, network, disk, time, logger, firstNumber: (ulong)Random.Shared.NextInt64())
        {
            SnapshotFiles = storage.Snapshots.Counts,
        };
        node.HasDefaultQuota = QuotaMark.IsIn(disk);
        bool isFirstRun = QuotaMark.IsFirstRun(storage);
        if (isFirstRun && !options.IsJoining) node.ChooseQuota();
        loop.Start(network);
        node.Published = node.PublishAttributesAsync(choosesQuota: isFirstRun && options.IsJoining);
        return node;
    }

    /// <summary>A member that begins with more data than the default quota must not stop its cluster.</summary>
    private void ChooseQuota()
    {
        if (HasDefaultQuota || Root.Size > Memory.DefaultQuotaBytes) return;
        HasDefaultQuota = true;
        try
        {
            QuotaMark.Write(_disk);
        }
        catch (IOException exception)
        {
            Observer.TaskFailed("store that the default quota applies, so set --quota-backend-bytes for the next start", exception);
        }
    }

    private async ValueTask<StoreRoot> RequestRootAsync(CancellationToken cancellationToken)
    {
        if (Root.Alarms.AwaitsRise) await RiseAsync(cancellationToken);
        var read = new ClientRead();
        await PostAsync(read, cancellationToken);
        try
        {
            return await read.WaitAsync(cancellationToken);
        }
        catch (NodeException)
        {
            Observer.ReadFailed();
            throw;
        }
    }

    private async ValueTask RunAsync(ClientRequest<bool> request, CancellationToken cancellationToken)
    {
        await PostAsync(request, cancellationToken);
        await request.WaitAsync(cancellationToken);
    }

    /// <summary>Sends all members the URLs of this one for clients. It retries until a leader accepts them.</summary>
    /// <param name="choosesQuota">Whether the member joins. It knows the size of its data only now, when it has caught up.</param>
    private async Task<bool> PublishAttributesAsync(bool choosesQuota)
    {
        var attributes = new MemberAttributes(_options.Self.Name, _options.Self.ClientUrls);
        while (true)
        {
            try
            {
                await RiseAsync(CancellationToken.None);
                await ProposeAsync(EnvelopeKind.MemberAttributes, into => attributes.Write(into, _options.Id), CancellationToken.None);
                if (choosesQuota) ChooseQuota();
                // From now on the member may fall back on its own state if the quorum is lost.
                await ReadAsync(CancellationToken.None);
                return true;
            }
            catch (NodeException exception) when (exception.Failure != NodeFailure.Stopped)
            {
                Observer.TaskFailed("publish this member's name, which needs a majority of the members", exception);
                if (exception.Failure != NodeFailure.TimedOut) await Task.Delay(ElectionTimeoutMax, _time);
            }
            catch (NodeException)
            {
                return false;
            }
        }
    }

    /// <summary>Raises the revisions of a restored cluster. No client may get a fencing token before that.</summary>
    private async Task RiseAsync(CancellationToken cancellationToken)
    {
        while (Root is { Alarms.AwaitsRise: true } restored)
        {
            Command rise = restored.Access.Address(new RevisionBumpCommand(RevisionClock.After(restored.Revision, _time.GetUtcNow())));
            await ProposeAsync(EnvelopeKind.StoreCommand, into => CommandCodec.Write(into, rise), cancellationToken);
        }
    }

    private async ValueTask<CommandResult?> ProposeAsync(
        EnvelopeKind kind, Action<IBufferWriter<byte>> content, CancellationToken cancellationToken, bool isPlainPut = false)
    {
        ulong number = NextNumber();
        var proposal = new ClientProposal(number, Envelope.Seal(kind, _options.Id, number, content))
        {
            IsPlainPut = isPlainPut,
            ClientDeadline = CallDeadline.RemainingFor(cancellationToken) is { } remaining ? _loop.Now() + remaining : MonotonicTime.Never,
        };
        await PostAsync(proposal, cancellationToken);
        try
        {
            return await proposal.WaitAsync(cancellationToken);
        }
        catch (NodeException)
        {
            Observer.ProposalFailed();
            throw;
        }
    }

    private ulong NextNumber()
    {
        ulong number = Interlocked.Increment(ref _lastNumber);
        return number == Envelope.NoResponse ? Interlocked.Increment(ref _lastNumber) : number;
    }

    private async ValueTask PostAsync(NodeEvent happened, CancellationToken cancellationToken)
    {
        try
        {
            await _loop.PostAsync(happened, cancellationToken);
        }
        catch (ChannelClosedException)
        {
            throw new NodeException(NodeFailure.Stopped);
        }
    }

    /// <summary>Hands the leadership over before a stop, so that the others need not wait for an election timeout.</summary>
    /// <returns>Whether another member has taken over.</returns>
    private async Task<bool> HandOverAsync()
    {
        for (int attempts = Connected.Count(); attempts > 0 && Status.Role == Role.Leader; attempts--)
        {
            // A round of heartbeats shows which voters respond now.
            await TryReadAsync();
            try
            {
                await RunAsync(new ClientTransfer(Target: null), CancellationToken.None);
                return true;
            }
            catch (NodeException exception)
            {
                if (exception.Failure != NodeFailure.TransferTimedOut) break;
                Observer.TaskFailed("hand the leadership over", exception);
            }
        }

        return false;
    }

    private async Task TryReadAsync()
    {
        using CancellationTokenSource late = new(ElectionTimeoutMax, _time);
        await ((Task)ReadAsync(late.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The directory stays locked as long as a thread may still write to it.</summary>
    private async Task UnlockAsync()
    {
        await _loop.FilesClosed;
        _disk.Dispose();
    }
}
