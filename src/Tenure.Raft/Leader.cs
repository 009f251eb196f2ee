namespace Tenure.Raft;

/// <summary>Leads a term: replicates and commits entries, serves reads, changes the membership, and can hand over.</summary>
internal sealed class Leader : RoleState
{
    private readonly NodeId _self;
    private readonly Replication _replication;
    private readonly LeaderReads _reads;
    private readonly LeaderLease _lease;
    private readonly Transfer _transfer;

    /// <summary>The index of the empty entry at the beginning of the term.</summary>
    private readonly LogIndex _opening;

    private MonotonicTime _heartbeatDue;

    /// <summary>When a quorum has been silent for too long, and the leader steps down.</summary>
    private MonotonicTime _quorumDue;

    private Leader(RaftState state, MonotonicTime now)
    {
        _self = state.Id;
        _reads = new LeaderReads();
        _lease = new LeaderLease();
        _transfer = new Transfer();
        _opening = state.Log.Last.Index.Next;
        _replication = new Replication(state, now);
        _lease.RoundBegan(_replication.Round, now);
        _heartbeatDue = now + state.Options.EffectiveHeartbeatInterval;
        NoteQuorum(state, now);
    }

    private Leader(Leader other)
    {
        _self = other._self;
        _replication = other._replication.Copy();
        _reads = other._reads.Copy();
        _lease = other._lease.Copy();
        _transfer = other._transfer.Copy();
        _opening = other._opening;
        _heartbeatDue = other._heartbeatDue;
        _quorumDue = other._quorumDue;
    }

    public override Role Role => Role.Leader;

    public override NodeId KnownLeader => _self;

    public override MonotonicTime Deadline =>
        MonotonicTime.Earlier(_heartbeatDue, MonotonicTime.Earlier(_quorumDue, _transfer.Due));

    /// <inheritdoc cref="Replication.Round"/>
    public ulong Round => _replication.Round;

    public bool IsHandingOver => _transfer.IsUnderWay;

    public override Leader Copy() => new(this);

    public override void Describe(ref StateHash hash)
    {
        _replication.Describe(ref hash);
        _reads.Describe(ref hash);
        _lease.Describe(ref hash);
        _transfer.Describe(ref hash);
        hash.Add(_opening.Value);
        hash.Add(_heartbeatDue);
        hash.Add(_quorumDue);
    }

    public static Leader Enter(RaftState state, RaftCall call)
    {
        var leader = new Leader(state, call.Now);
        state.Announce(Role.Leader, state.Id, RoleCause.Elected, call);
        state.Append([new Entry(state.Term, leader._opening, EntryKind.NoOp, default)]);
        leader._replication.SendEntriesToAll(state, call);
        return leader;
    }

    public override RoleState Step(RaftState state, Message message, RaftCall call)
    {
        switch (message)
        {
            case AppendAccepted accepted when _replication.Find(accepted.From) is { } follower:
                Accepted(state, follower, accepted, call);
                break;
            case AppendRejected rejected when _replication.Find(rejected.From) is { } follower:
                Rejected(state, follower, rejected, call);
                break;
            case HeartbeatResponse response when _replication.Find(response.From) is { } follower:
                follower.AcknowledgeHeartbeat(response.Round, call.Now);
                NoteQuorum(state, call.Now);
                ServeReads(state, call);
                break;
            case ReadIndexRequest request:
                // If there is no room for the read, its sender repeats it.
                if (_reads.TryAdd(request.From, request.Read)) ServeReads(state, call);
                break;
            default:
                // Such a message could only come from a second leader of this term.
                Invariant.Holds(message is not (AppendRequest or Heartbeat or InstallSnapshot));
                break;
        }

        return SettleMembership(state, call);
    }

    public override RoleState Tick(RaftState state, RaftCall call)
    {
        if (call.Now >= _quorumDue) return Follower.Enter(state, RoleCause.QuorumSilent, call);

        if (call.Now >= _transfer.Due) _transfer.End();
        if (call.Now >= _heartbeatDue) BeginRound(state, call);
        return this;
    }

    public override RoleState Written(RaftState state, RaftCall call)
    {
        AdvanceCommit(state, call.Now);
        ShareCommit(state, call);
        return SettleMembership(state, call);
    }

    public override bool HasLeaderContact(RaftState state, MonotonicTime now) =>
        now < _replication.LastQuorumContact(state) + state.LeaderStickiness;

    public override void Read(RaftState state, ReadId read, RaftCall call)
    {
        if (_reads.TryAdd(state.Id, read)) ServeReads(state, call);
        else base.Read(state, read, call);
    }

    public override void Stalled(TimeSpan stall)
    {
        foreach (Progress follower in _replication.Followers) follower.Excuse(stall);
        _quorumDue += stall;
    }

    public override void TimeoutRose(RaftState state, TimeSpan growth, MonotonicTime now) => NoteQuorum(state, now);

    /// <inheritdoc cref="Replication.ConfirmedRound"/>
    public ulong ConfirmedRound(RaftState state) => _replication.ConfirmedRound(state);

    /// <inheritdoc cref="Replication.Successor"/>
    public NodeId? Successor(RaftState state, MonotonicTime now) => _replication.Successor(state, now)?.Id;

    public Progress? ProgressOf(NodeId follower) => _replication.Find(follower);

    public override void Leave(RaftCall call) => _reads.Fail(_self, call);

    /// <summary>
    /// Appends commands. A leader that is handing over accepts none, because its successor could never catch up
    /// (dissertation §3.10).
    /// </summary>
    public bool TryPropose(RaftState state, IReadOnlyList<ReadOnlyMemory<byte>> commands, RaftCall call)
    {
        if (_transfer.IsUnderWay) return false;
        if (commands.Count == 0) return true;

        var entries = new Entry[commands.Count];
        LogIndex index = state.Log.Last.Index;
        for (int i = 0; i < entries.Length; i++)
        {
            index = index.Next;
            entries[i] = new Entry(state.Term, index, EntryKind.Command, commands[i]);
        }

        state.Append(entries);
        _replication.SendEntriesToAll(state, call);
        return true;
    }

    public bool TryTransfer(RaftState state, NodeId target, RaftCall call)
    {
        if (!state.Configuration.IsLastingVoter(target) || _replication.Find(target) is not { } follower) return false;

        if (_transfer.IsTo(target)) return true;

        _transfer.Begin(target, due: call.Now + state.Options.ElectionTimeoutMax);
        HandOver(state, follower, call);
        return true;
    }

    public ChangeRefusal TryChange(RaftState state, ConfigurationChange change, RaftCall call)
    {
        if (_transfer.IsUnderWay) return ChangeRefusal.Transferring;
        if (!IsTermOpen(state)) return ChangeRefusal.TermNotOpen;

        ChangeRefusal refusal = Reconfiguration.TryChange(state, _replication, change, call.Now, out Configuration next);
        if (refusal == ChangeRefusal.None) Adopt(state, next, call);
        return refusal;
    }

    /// <summary>
    /// Whether the leader has committed an entry of its own term. Before that it may not know all committed entries and
    /// configurations. So it serves no read from its commit index, and changes no configuration.
    /// </summary>
    private bool IsTermOpen(RaftState state) => state.Commit >= _opening;

    private void Accepted(RaftState state, Progress follower, AppendAccepted accepted, RaftCall call)
    {
        follower.Acknowledge(accepted.Round, call.Now);
        follower.Accepted(accepted.Match, _replication.Round);
        if (IsTermOpen(state)) follower.CompareWith(state.Commit);
        NoteQuorum(state, call.Now);
        AdvanceCommit(state, call.Now);
        _replication.SendEntries(state, follower, call);
        ShareCommit(state, call);
        HandOver(state, follower, call);
    }

    private void Rejected(RaftState state, Progress follower, AppendRejected rejected, RaftCall call)
    {
        follower.Acknowledge(rejected.Round, call.Now);
        if (follower.HasLostEntries(rejected))
        {
            call.Effects.LostLogs.Add(new LostLog(follower.Id, follower.Match, state.Log.PositionAt(state.Commit)));
            follower.ForgetMatch();
        }

        bool replicated = follower.Replicates;
        if (!follower.MayPrecedeBacklog(rejected)) follower.Rejected(rejected.Rejected, rejected.Hint, state.Log);
        if (state.Options.HeartbeatsOvertake && replicated && !follower.Replicates) follower.CountLoss(state.Commit);
        NoteQuorum(state, call.Now);
        _replication.SendEntries(state, follower, call);
        ServeReads(state, call);
    }

    /// <summary>
    /// Advances the commit index. Only an entry of the leader's own term is committed by counting, and all earlier
    /// entries are committed with it. An older entry could still be replaced even if a quorum has it (§5.4.2, figure
    /// 8).
    /// </summary>
    private void AdvanceCommit(RaftState state, MonotonicTime now)
    {
        LogIndex match = _replication.QuorumMatch(state);
        if (match > state.Commit && state.Log[match].Term == state.Term) state.CommitTo(match, now);
    }

    /// <summary>
    /// Notifies followers about a new commit index at once. It sends a separate message only if no other message contains
    /// it.
    /// </summary>
    private void ShareCommit(RaftState state, RaftCall call)
    {
        ServeReads(state, call);
        _replication.SendCommit(state, call);
    }

    private void ServeReads(RaftState state, RaftCall call)
    {
        if (!IsTermOpen(state)) return;

        bool hasLease = state.Options.LeaseReads && _lease.IsValid(call.Now);
        while (true)
        {
            if (_reads.HasUnderWay)
            {
                if (!hasLease && !_reads.IsConfirmedBy(_replication.ConfirmedRound(state))) return;
                _reads.Complete(state, call);
            }

            if (!_reads.HasWaiting) return;
            if (!hasLease) BeginRound(state, call);
            _reads.Begin(_replication.Round, state.Commit);
        }
    }

    private void BeginRound(RaftState state, RaftCall call)
    {
        _replication.BeginRound(state, call);
        _lease.RoundBegan(_replication.Round, call.Now);
        _heartbeatDue = call.Now + state.Options.EffectiveHeartbeatInterval;
    }

    private void NoteQuorum(RaftState state, MonotonicTime now)
    {
        _quorumDue = state.Options.CheckQuorum
            ? _replication.LastQuorumContact(state) + state.QuorumTimeout
            : MonotonicTime.Never;
        if (state.Options.LeaseReads) _lease.Confirm(_replication.ConfirmedRound(state), state.Options.LeaseDuration, now);
    }

    /// <summary>
    /// Instructs the successor to campaign. The leader repeats this after each response of a successor that is up to date,
    /// because the message may be lost.
    /// </summary>
    private void HandOver(RaftState state, Progress follower, RaftCall call)
    {
        if (!_transfer.IsReady(state, follower)) return;

        _lease.Forfeit();
        call.Send(new TimeoutNow(state.Id, follower.Id, state.Term));
    }

    /// <summary>Appends a configuration, which is in effect from now on (§6).</summary>
    private void Adopt(RaftState state, Configuration configuration, RaftCall call)
    {
        LogIndex index = state.Log.Last.Index.Next;
        state.Append([new Entry(state.Term, index, EntryKind.Configuration, ConfigurationCodec.Write(configuration))]);
        _replication.Follow(state, next: index, call.Now);
        _lease.Lapse();
        NoteQuorum(state, call.Now);
        _replication.SendEntriesToAll(state, call);
    }

    /// <summary>
    /// Does what a committed configuration requires, even if an earlier leader began the change. While the leader is
    /// handing over, it appends nothing, because the successor would have to catch up with it.
    /// </summary>
    private RoleState SettleMembership(RaftState state, RaftCall call)
    {
        if (!IsTermOpen(state) || !state.IsConfigurationCommitted) return this;

        _replication.Release(state);
        if (!state.Configuration.IsVoter(state.Id)) return StepDown(state, call);
        if (!_transfer.IsUnderWay && Reconfiguration.Next(state, _replication, call.Now) is { } next) Adopt(state, next, call);
        return this;
    }

    /// <summary>
    /// The cluster has committed a configuration without this node. The node steps down, and asks a voter that is up to
    /// date to take over at once.
    /// </summary>
    private Follower StepDown(RaftState state, RaftCall call)
    {
        if (_replication.Successor(state, call.Now) is { } successor && successor.Match == state.Log.Last.Index)
            call.Send(new TimeoutNow(state.Id, successor.Id, state.Term));
        return Follower.Enter(state, RoleCause.Removed, call);
    }
}
