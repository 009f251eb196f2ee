using Tenure.Node.Integrity;
using Tenure.Node.Log;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;
using Invariant = Tenure.Protocols.Invariant;
using InvariantException = Tenure.Protocols.InvariantException;

namespace Tenure.Node.Loop;

/// <summary>
/// One member of the cluster without its threads, files and sockets. It gets events and returns effects. It runs the
/// protocol, and applies committed entries to the store. Production and the simulator run the same code. They differ
/// only in who calls it and who executes the content of the <see cref="Outbox"/>.
/// </summary>
/// <remarks>
/// A batch consists of any number of calls of <see cref="Handle"/> and <see cref="Written"/>, and then one
/// <see cref="Settle"/>. After that, the driver empties the outbox. Proposals, reads and writes of one batch are
/// handled together.
/// </remarks>
internal sealed class NodeCore
{
    private readonly RaftOptions _options;
    private readonly RaftNode _raft;
    private readonly Effects _effects = new();
    private readonly AppliedState _applied;
    private readonly ApplyQueue _unapplied = new();
    private readonly ProposalHandler _proposals;
    private readonly ReadHandler _reads;
    private readonly ReadFallback _fallback;
    private readonly LeaseHandler _leases;
    private readonly TransferHandler _transfers;
    private readonly DiskMonitor _disk;
    private readonly LagMonitor _lag;
    private readonly MembershipHandler _membership;
    private readonly RosterHandler _roster;
    private readonly SnapshotHandler _snapshots;
    private readonly DefragmentHandler _defragments;
    private readonly ProposalRouter _router;
    private readonly IntegrityChecks _integrity;
    private readonly TimeoutHandler? _timeouts;
    private readonly EntryApplier _applier;
    private MonotonicTime _handlersDue = MonotonicTime.Never;
    private MonotonicTime _settledAt;

    /// <param name="options">The options for the protocol.</param>
    /// <param name="policy">The rules for taking snapshots.</param>
    /// <param name="storage">What the recovery has found.</param>
    /// <param name="seed">Decides every random choice.</param>
    /// <param name="now">When the node starts.</param>
    /// <param name="maxProposalBytes">The memory limit for pending proposals.</param>
    /// <param name="hashChecks">When members compare hashes; by default only when another leader requests it.</param>
    /// <param name="checkpointInterval">How often this member writes checkpoints of leases while it leads; by default never.</param>
    public NodeCore(
        RaftOptions options,
        SnapshotPolicy policy,
        NodeStorage storage,
        ulong seed,
        MonotonicTime now,
        long maxProposalBytes = long.MaxValue,
        HashCheckOptions? hashChecks = null,
        TimeSpan? checkpointInterval = null)
    {
        (NodeSnapshot snapshot, RecoveredLog recovered) = (storage.Snapshot, storage.Recovered);
        Invariant.Holds(recovered.Base == snapshot.Last);
        _options = options;
        _proposals = new ProposalHandler(maxProposalBytes, Outbox.Incidents.Add);
        _applied = new AppliedState(snapshot) { MaxCost = LongEntry.MinCost };
        var start = new LogBase(snapshot.Last, Members.Configuration);
        _raft = new RaftNode(options, recovered.State, start, recovered.Entries, seed, now);
        _reads = new ReadHandler(new SplitMix64(seed).Next());
        _fallback = new ReadFallback(_reads, _applied, options.ElectionTimeoutMax, now);
        _leases = new LeaseHandler(options, checkpointInterval, _raft, _effects, _applied, _unapplied, _reads, Outbox);
        _membership = new MembershipHandler(_raft, _effects, _leases.Grantor, _applied, _unapplied, Outbox);
        _roster = new RosterHandler(_raft, _effects, _applied);
        _transfers = new TransferHandler(_raft, _effects, new LiveVoterCheck(_raft, _effects, Outbox), Outbox, options.ElectionTimeoutMax);
        _disk = new DiskMonitor(_raft, options.ElectionTimeoutMax, now);
        _lag = new LagMonitor(_raft, Outbox);
        _snapshots = new SnapshotHandler(policy, _raft, _applied, Outbox, timeout: options.ElectionTimeoutMax);
        _router = new ProposalRouter(_raft, _effects, _proposals, _snapshots, Outbox, maxProposalBytes);
        _defragments = new DefragmentHandler(_snapshots);
        _integrity = new IntegrityChecks(hashChecks ?? HashCheckOptions.Off, options, _raft, _applied, Outbox, now);
        _applier = new EntryApplier(
            _raft, _applied, _unapplied, _proposals, _leases, _snapshots, _integrity, Outbox, lastRecovered: recovered.Next.Previous);
        if (options.Tuning is { } tuning) _timeouts = new TimeoutHandler(_raft, options, tuning, Outbox, now);
        Outbox.Peers = _raft.Peers;
        // The protocol may send this snapshot at once. Tasks are done in order, so its file exists before it is read.
        if (!storage.IsSnapshotSaved) _snapshots.Save();
    }

    public Outbox Outbox { get; } = new();

    /// <inheritdoc cref="NodeOptions.ChecksReconfiguration"/>
    public bool ChecksReconfiguration { init => _membership.IsStrict = value; }

    /// <summary>
    /// Called after each applied entry. If it returns true, the rest waits for the next batch, so that heartbeats and renewals
    /// get their turn.
    /// </summary>
    public Func<bool> IsBatchOver { init => _applier.IsBatchOver = value; }

    /// <inheritdoc cref="AppliedState.MaxCost"/>
    public int MaxCost { init => _applied.MaxCost = value; }

    /// <summary>Whether the next batch can go on applying committed entries. That batch should get only urgent events.</summary>
    public bool IsApplying => _applier.IsApplying;

    /// <summary>Changes of the role, the term or the leader since the driver last cleared this list.</summary>
    public List<RoleChange> RoleChanges { get; } = [];

    /// <summary>The members of the cluster, as far as this node has applied them.</summary>
    public MemberTable Members => _applied.Members;

    /// <summary>The newest root. Every thread may read it.</summary>
    public StoreRoot Root => _applied.PublishedRoot;

    /// <summary>
    /// Every watcher that must see a change up to this revision has been woken. Every thread may read this value.
    /// </summary>
    public Revision WokenThrough => _applied.Watchers.WokenThrough;

    public NodeId Id => _raft.Id;

    public Role Role => _raft.Role;

    public Term Term => _raft.Term;

    public NodeId Leader => _raft.Leader;

    public LogIndex Commit => _raft.CommitIndex;

    /// <inheritdoc cref="RaftNode.ElectionTimeout"/>
    public TimeSpan ElectionTimeout => _raft.ElectionTimeout;

    /// <inheritdoc cref="RaftNode.LogBytes"/>
    public long LogBytes => _raft.LogBytes;

    public LogIndex Applied => _applied.Last.Index;

    /// <summary>How many proposals of this member's clients have no response yet. Every thread may read this value.</summary>
    public int PendingProposals => _proposals.Count;

    /// <summary>Whether the cluster has removed this member, so that it can stop.</summary>
    public bool IsRemoved => Members.Removed.Contains(_raft.Id);

    /// <summary>The time at which <see cref="Settle"/> must be called even without events.</summary>
    public MonotonicTime NextDeadline => IsApplying ? _settledAt : MonotonicTime.Earlier(
        MonotonicTime.Earlier(MonotonicTime.Earlier(_handlersDue, _defragments.NextDeadline), _snapshots.NextDeadline),
        MonotonicTime.Earlier(_raft.NextDeadline, _leases.NextDeadline));

    /// <inheritdoc cref="ReadHandler.WasCurrent"/>
    public bool WasCurrent => _reads.WasCurrent;

    private bool IsLeader => _raft.Role == Role.Leader;

    public NodeStatus ToStatus(ulong clusterId, long logBytes) => new(clusterId, Id, Role, Term, Leader, Commit, Applied, logBytes)
    {
        Condition = _disk.Condition | (Leader == NodeId.None ? MemberCondition.NoLeader : 0),
        Last = _raft.LastPosition,
        IsUnavailable = _disk.IsLeftBehind,
        IsBehind = _lag.IsBehind,
        AwaitsLongEntry = _applier.AwaitsLongEntry(_settledAt),
        Lag = _lag.Lag,
        WriteDelay = _proposals.OverloadDeadline is var due && due != MonotonicTime.Never ? _settledAt + RequestTimeout - due : default,
    };

    /// <inheritdoc cref="IClusterNode.IsRootRecent"/>
    public bool IsRootRecent(MonotonicTime now) => now < _reads.CurrentAt + _options.ElectionTimeoutMin;

    public void Handle(NodeEvent happened, MonotonicTime now)
    {
        if (happened is ClientRequest request) request.Deadline = MonotonicTime.Earlier(request.Deadline, now + RequestTimeout);
        switch (happened)
        {
            case ClientRequest refused when _disk.IsLeftBehind || (refused is ClientLeadership && !_transfers.TryHoldForLease(now)):
                refused.Fail(NodeFailure.Unavailable);
                break;
            case ClientProposal proposal:
                _proposals.Add(proposal);
                break;
            case ClientRead { MayFallBack: true } read:
                _fallback.Add(read, now);
                break;
            case ClientRead read:
                _reads.Add(new ReadConfirmation(read, _applied));
                break;
            case ClientLeadership question:
                if (IsLeader) _reads.Add(new LeadershipConfirmation(question, _raft));
                else question.Succeed(null);
                break;
            case ClientLeaseQuestion question:
                _leases.Add(question);
                break;
            case ClientTransfer transfer:
                _transfers.Begin(transfer, now);
                break;
            case ClientMemberChange change:
                _membership.Add(change);
                _membership.Route(now);
                break;
            case RosterReported report:
                _roster.Handle(report, now);
                break;
            case ClientDefragment defragment:
                _defragments.Add(defragment);
                break;
            case FrameReceived received:
                if (!_integrity.TryReceive(received.From, received.Frame, now)) Receive(received.From, received.Frame, now);
                break;
            case HashComputed computed:
                _integrity.Computed(computed);
                break;
            case PeerDied died:
                _raft.PeerRefused(died.Peer, now, _effects);
                break;
            case WatchAdded added:
                if (added.SeesPast && _raft.Leader != NodeId.None) Announce(added, now);
                else _applied.Watchers.Add(added.Range, added.Watcher, Root);
                break;
            case WatchRemoved removed:
                _applied.Watchers.Remove(removed.Range, removed.Watcher);
                break;
            case LongEntryExecuted executed:
                _applied.Executed(executed.Command);
                break;
            case SnapshotResult result:
                _disk.SnapshotTaskEnded();
                _snapshots.Handle(result, now);
                break;
            default:
                throw new InvariantException($"{happened.GetType().Name} is not an event of a node.");
        }
    }

    /// <summary>
    /// Registers a watcher. If it needs earlier changes, it starts when a quorum has confirmed how far the cluster is.
    /// Without a leader it starts after a short time, and sees what this member has.
    /// </summary>
    private void Announce(WatchAdded added, MonotonicTime now)
    {
        _applied.Watchers.Expect(added.Watcher);
        _reads.Add(new WatchConfirmation(added, _applied, now + _options.ElectionTimeoutMax));
    }

    /// <summary>All writes up to this one are durable.</summary>
    public void Written(WriteId through, MonotonicTime now)
    {
        Outbox.Durable(through);
        _disk.Written(through);
        _raft.Written(through, now, _effects);
    }

    /// <inheritdoc cref="RaftNode.Stalled"/>
    public void Stalled(TimeSpan stall)
    {
        _raft.Stalled(stall);
        _timeouts?.Stalled(stall);
    }

    /// <inheritdoc cref="RaftNode.SyncTime"/>
    public void NoteSyncTime(TimeSpan time)
    {
        _raft.SyncTime = time;
        _timeouts?.Synced(time);
    }

    /// <summary>
    /// Ends a batch: handles the passing of time, passes on the collected requests, and applies committed entries.
    /// </summary>
    public void Settle(MonotonicTime now)
    {
        _settledAt = now;
        _applier.BeginBatch();
        _leases.Advance(now);
        _timeouts?.Tune(now);
        if (_raft.NextDeadline <= now) _raft.Tick(now, _effects);
        if (_handlersDue <= now) ExpireOverdue(now);
        if (_snapshots.NextDeadline <= now) _snapshots.ExpireOverdue(now);
        CheckDisk(now);
        _membership.Advance(now);
        do
        {
            _router.HandOver(now);
            _leases.HandOver(now);
            if (_reads.WantsRound && _raft.Leader != NodeId.None) _raft.Read(_reads.BeginRound(now), now, _effects);
        }
        while (CarryOut(now));
        _membership.Applied(Applied, Members);
        _defragments.Advance(_applied, now);
        _snapshots.TakeIfDue();
        _integrity.Advance(now);
        _lag.Advance(Applied, _applier.AwaitsLongEntry(now), now);
        _timeouts?.Announce(now);
        _disk.Issued(Outbox, Root.Size);
        ScheduleHandlers(now);
    }

    /// <summary>Fails all waiting requests, because the node stops.</summary>
    public void FailAll(NodeFailure failure)
    {
        _proposals.FailAll(failure);
        _reads.FailAll(failure);
        _leases.FailAll(failure);
        _transfers.FailAll(failure);
        _membership.FailAll(failure);
        _defragments.FailAll(failure);
        _snapshots.FailAll(failure);
    }

    /// <inheritdoc cref="AppliedState.DropStore"/>
    public void DropStore() => _applied.DropStore();

    /// <summary>The timeout of a request. As in etcd, it is five seconds plus two election timeouts.</summary>
    public TimeSpan RequestTimeout => TimeSpan.FromSeconds(5) + (2 * _options.ElectionTimeoutMax);

    /// <summary>Applies the consequences of a stalled disk.</summary>
    private void CheckDisk(MonotonicTime now)
    {
        _disk.Advance(now, blocksWrites: IsLeader && !_snapshots.HasRoomForProposals);
        _transfers.HandOverIf(_disk.MustHandOver || _applier.MustHandOver(now), now);
        if (_disk.IsSnapshotOverdue) _snapshots.FailAll(NodeFailure.TimedOut);
        if (!_disk.IsLeftBehind) return;
        _proposals.RefuseUnsent();
        _reads.FailAll(NodeFailure.Unavailable);
        _leases.FailAll(NodeFailure.Unavailable);
    }

    private void Receive(NodeId from, PeerFrame frame, MonotonicTime now)
    {
        switch (frame)
        {
            case RaftFrame { Message: var message }:
                if (MayReceive(from, message)) _raft.Step(message, now, _effects);
                _timeouts?.Received(message, now);
                _disk.Received(message);
                _lag.Received(message);
                if (message.Term == _raft.Term) _snapshots.Received(message, now);
                break;
            case TimingFrame timing:
                _timeouts?.Received(from, timing);
                break;
            case ProposalFrame forwarded:
                _router.Receive(from, forwarded);
                break;
            case LeaseQuestionFrame question:
                _leases.HandleRequest(from, question);
                break;
            case LeaseResponseFrame response:
                _leases.HandleResponse(response);
                break;
            case SnapshotPartFrame part:
                _snapshots.Receive(from, part);
                break;
            case SnapshotPartResponseFrame response:
                _snapshots.Receive(from, response, now);
                break;
            case MembershipFrame question:
                _membership.HandleRequest(from, question, now);
                break;
            case MembershipResponseFrame response:
                _membership.HandleResponse(response);
                break;
            default:
                throw new InvariantException($"{frame.GetType().Name} is not a frame between members.");
        }
    }

    /// <summary>
    /// Whether the protocol may get a message. The sender must speak for itself and to this member, and a snapshot must
    /// be durable here first. Entries need room in the log, and a successor needs its disk. Other messages are dropped.
    /// </summary>
    private bool MayReceive(NodeId from, Message message) =>
        message.From == from
        && message.To == _raft.Id
        && !(message is TimeoutNow && _disk.IsStalled)
        && !(message is AppendRequest { Entries.Length: > 0 } && _snapshots.IsLogFull)
        && (message is not InstallSnapshot install || _snapshots.TryAdmit(install.Snapshot.Last));

    /// <summary>
    /// Handles requests and frames whose time is over. This has its own schedule, because the protocol has no deadline
    /// in a follower that is in contact with its leader.
    /// </summary>
    private void ExpireOverdue(MonotonicTime now)
    {
        _handlersDue = MonotonicTime.Never;
        _proposals.Expire(now);
        _fallback.Expire(now);
        _reads.Expire(now);
        _reads.Release();
        _leases.Expire(now);
        _transfers.Expire(now);
        _membership.Expire(now);
        _membership.Route(now);
    }

    private void ScheduleHandlers(MonotonicTime now)
    {
        bool anyoneWaits = _proposals.HasOpen || _reads.HasOpen || _fallback.HasOpen || _leases.HasOpen
            || _transfers.HasOpen || _membership.HasOpen;
        if (anyoneWaits && _handlersDue == MonotonicTime.Never) _handlersDue = now + _options.ElectionTimeoutMin;
    }

    /// <summary>Executes what the protocol requested. Returns true if this may have created more work.</summary>
    private bool CarryOut(MonotonicTime now)
    {
        bool isNews = _effects.RoleChanges.Count > 0 || _effects.Committed.Count > 0 || _effects.Reads.Count > 0
            || _effects.Restore is not null || _applier.HasWork;
        Outbox.Writes.AddRange(_effects.Writes);
        foreach (Send send in _effects.Sends) Send(send, now);
        foreach (LostLog lost in _effects.LostLogs) _integrity.Report(lost);
        Outbox.Peers = _effects.Peers ?? Outbox.Peers;
        LogBase? restore = _effects.Restore;
        RoleChange[] changes = [.. _effects.RoleChanges];
        if (restore is not null) _unapplied.Clear();
        _unapplied.Add(_effects.Committed);
        ReadOutcome[] outcomes = [.. _effects.Reads];
        _effects.Clear();

        foreach (RoleChange change in changes) Became(change, now);
        if (restore is not null) Restore(restore);
        _applier.Apply(now);
        foreach (ReadOutcome outcome in outcomes)
        {
            if (outcome.Index > Applied) _reads.FinishEarly(outcome.Read, now);
            _reads.Decided(outcome);
        }

        _reads.Applied(Applied, now);
        return isNews;
    }

    /// <summary>
    /// Sends a message. For a snapshot, the content is streamed first, and the message follows when the content has
    /// arrived.
    /// </summary>
    private void Send(in Send send, MonotonicTime now)
    {
        _timeouts?.Sent(send.Message, now);
        if (send.Message is InstallSnapshot install) _snapshots.Send(install, now);
        else Outbox.Send(send);
    }

    private void Became(RoleChange change, MonotonicTime now)
    {
        RoleChanges.Add(change);
        _timeouts?.Became(change);
        if (change.Role != Role.Leader) _snapshots.StopSending();
        _applier.RoleChanged(now);
        _reads.Release();
        _proposals.RestartQueues();
        _leases.Became(change);
        _fallback.LeaderIs(change.Leader, now);
        _transfers.LeaderIs(change.Leader);
        _membership.LeadershipChanged();
        _membership.Route(now);
    }

    /// <summary>Replaces the applied state, because the protocol has replaced the log by a snapshot.</summary>
    private void Restore(LogBase installed)
    {
        _applied.Restore(_snapshots.Take(installed));
        _proposals.Restored(installed.Last.Term);
        Outbox.Restored = installed.Last;
    }
}
