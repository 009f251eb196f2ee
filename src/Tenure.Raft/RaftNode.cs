namespace Tenure.Raft;

// How the protocol works.
//
// A cluster of voters keeps one log. Time is divided into terms, and a term has at most one leader: a voter gives at
// most one vote in a term, and a leader needs the votes of a quorum, which is more than half of the voters (§5.2). Only
// the leader appends to the log. Each of its requests names the entry before the new ones, and a follower accepts them
// only if it has that entry. So if two logs agree at one position, they agree everywhere before it (§5.3). An entry of
// the leader's own term is committed when a quorum has it durably, and all earlier entries are committed with it
// (§5.4.2). A voter refuses a candidate whose log is behind its own (§5.4.1). So each later leader has all committed
// entries, and none is ever lost.
//
// A follower that has no contact with a leader for a random time first checks whether it could win (pre-vote, dissertation §9.6). This
// changes nobody's term. It campaigns only if it could win. Voters hold back their votes while they are in contact with a leader
// (§4.2.3), and a leader that loses contact with a quorum steps down (§6.2). Together, these rules have two effects. A node that
// was cut off and comes back does not disturb a leader with a quorum. And a leader without a quorum does not prevent an
// election. A new leader begins its term with an empty entry. When that entry is committed, all earlier ones are, too.
//
// A linearizable read does not touch the log (§6.4). The leader remembers its commit index, lets a quorum confirm in
// one round of heartbeats that it still leads, and responds with the index. All waiting reads share a round. To hand the
// leadership over (§3.10), the leader brings its successor up to date, and instructs it to campaign at once.
//
// A log cannot grow forever (§7). The driver takes a snapshot of the applied state. When the snapshot is durable, the
// log removes the entries that it replaces. A follower that needs one of those entries gets the snapshot, which is a
// single message for the protocol. If a follower's log contains the snapshot's last position, it keeps its log, because
// it may have acknowledged later entries. Otherwise the snapshot replaces the log.
//
// The members of the cluster are in an entry of the log. This configuration is in effect as soon as it is appended
// (§6), and no longer in effect if it is removed from the log. Voters change in two steps. The first is a joint
// configuration, in which every decision needs a majority of the old voters and a majority of the new ones. When it is
// committed, the leader appends the new configuration alone. Only one change is possible at a time. A new member is
// first a learner, which gets everything but has no vote, until it has caught up. If the leader itself is removed, it
// leads until the change is committed, and does not count itself. Every node accepts requests from everybody, because
// it may not know the newest configuration. Responses count only from members (dissertation §4.1).
//
// As an option, a leader serves reads by its own clock (§6.4.1). After a quorum has acknowledged a round of heartbeats,
// nobody else is elected for a shortest election timeout, counted from the beginning of the round. The members that
// responded hold back their votes for this time, even after a new term or a restart. A leader that has instructed a successor
// to campaign no longer has such a lease.
//
// When a process is killed, its connections close, and its port refuses new ones. A follower that sees this of its
// leader forgets its contact with the leader, and requests pre-votes at once. The followers do this one after another.
// This is only a hint about time, and the safety of the log never depends on time.
//
// Every change of the durable state becomes a write, and every message names the write that it must wait for. Terms,
// votes and entries are durable before any other member relies on them. A leader replicates while its own disk is still
// busy. It counts itself like any follower, when its disk has responded.
//
// Limits and conditions:
// - There are at most 128 members.
// - A member that has lost its disk must not come back with the same id, because it could break promises that it no
//   longer knows. Remove it, and add it with another id.
// - A member whose log went back has broken such promises. A leader that had its acknowledgements notices this, and
//   sends the entries again. Until then, an election can lose entries that too few other members have.
// - A member that is removed while nobody can reach it does not learn of its removal, and requests votes forever. With
//   PreVote and CheckQuorum it disturbs nobody. Without one of them, its driver must stop it.
// - The driver is responsible for the content of snapshots. It must make a snapshot durable before it passes in the
//   message.
// - The number of uncommitted entries is not limited here. The driver limits the proposals by PendingBytes.
// - Without CheckQuorum nobody holds back votes. So a node that has no contact with the leader can end its leadership again
//   and again.
// - CheckQuorum counts responses when they arrive, and not when their requests were sent. It helps the cluster to make
//   progress, but it is not a lease.
// - Lease reads must be on at all members or at none. Every call must get a time that was read after its event had
//   arrived. Otherwise a leader that was paused in between would rely on a lease that is over.
// - With ActOnRefusedConnections, a follower may elect another leader while the old one still lives, because something
//   else may have closed its port. So a leader must never serve reads by its clock alone, and this option excludes
//   lease reads.
// - Members must follow the protocol. If a node sees a second leader in one term, it stops.

/// <summary>
/// Raft's state machine for one member (Ongaro and Ousterhout, "In search of an understandable consensus algorithm",
/// 2014; Ongaro's dissertation, "Consensus: bridging theory and practice"). It is synchronous and pure: each call takes
/// an event and the time, and adds the results to a buffer.
/// </summary>
internal sealed class RaftNode
{
    private readonly RaftState _state;
    private RoleState _role;

    /// <param name="options">Valid options.</param>
    /// <param name="state">The hard state that was durable when the node stopped.</param>
    /// <param name="start">Where the log begins: the newest durable snapshot, or the first configuration of the cluster.</param>
    /// <param name="log">All durable entries after <paramref name="start"/>.</param>
    /// <param name="seed">Decides every random choice.</param>
    /// <param name="now">When the node starts.</param>
    public RaftNode(RaftOptions options, HardState state, LogBase start, IReadOnlyList<Entry> log, ulong seed, MonotonicTime now)
    {
        _state = new RaftState(options, state, start, log, seed);
        _role = Follower.Start(_state, now);
    }

    private RaftNode(RaftNode other)
    {
        _state = other._state.Copy();
        _role = other._role.Copy();
    }

    public NodeId Id => _state.Id;

    public Role Role => _role.Role;

    public Term Term => _state.Term;

    public NodeId Leader => _role.KnownLeader;

    /// <summary>How long the disk takes for a sync at present, if the driver measures it. Elections allow for this time.</summary>
    public TimeSpan SyncTime
    {
        get => _state.SyncTime;
        set => _state.SyncTime = value;
    }

    /// <summary>The longest election timeout that is in effect.</summary>
    public TimeSpan ElectionTimeout => _state.TimeoutMax;

    /// <summary>The newest heartbeat round that a quorum has confirmed; none if this node does not lead.</summary>
    public ulong ConfirmedRound => _role is Leader leader ? leader.ConfirmedRound(_state) : Replication.NoRound;

    /// <summary>The newest heartbeat round that this node has begun; none if it does not lead.</summary>
    public ulong Round => _role is Leader leader ? leader.Round : Replication.NoRound;

    /// <summary>Whether this node leads, but accepts no proposals, because a successor is catching up.</summary>
    public bool IsHandingOver => _role is Leader { IsHandingOver: true };

    public LogIndex CommitIndex => _state.Commit;

    /// <inheritdoc cref="Journal.DurableIndex"/>
    public LogIndex DurableIndex => _state.Journal.DurableIndex;

    public LogPosition LastPosition => _state.Log.Last;

    /// <summary>The configuration in effect, committed or not.</summary>
    public Configuration Configuration => _state.Configuration;

    /// <summary>The time of the next call of <see cref="Tick"/>.</summary>
    public MonotonicTime NextDeadline => MonotonicTime.Earlier(_role.Deadline, _state.NextDeadline);

    /// <summary>
    /// The members that this node must be connected to, including itself. These are the members of the present
    /// configuration, and, until that is committed, also the members that it removes. Without the connections to the
    /// latter, the last responses for the commit could be lost.
    /// </summary>
    public IReadOnlyList<ClusterMember> Peers => _state.Peers;

    /// <summary>
    /// The memory of the entries that are not committed or not durable here. It is the largest number if the log has
    /// already dropped some of them.
    /// </summary>
    public long PendingBytes => _state.Journal.DurableIndex < _state.Log.Base.Index
        ? long.MaxValue
        : _state.Log.BytesAfter(LogIndex.Smaller(_state.Commit, _state.Journal.DurableIndex));

    /// <summary>The memory of all entries in the log.</summary>
    public long LogBytes => _state.Log.BytesAfter(LogIndex.Zero);

    /// <inheritdoc cref="RaftLog.BytesAfter"/>
    public long BytesAfter(LogIndex index) => _state.Log.BytesAfter(index);

    /// <inheritdoc cref="RaftLog.LowestWithin"/>
    public LogIndex LowestWithin(long bytes) => _state.Log.LowestWithin(bytes);

    /// <summary>How much of the log a member has durably. Only a leader knows this of other members.</summary>
    public LogIndex DurableIndexOf(NodeId member) =>
        member == Id ? DurableIndex : (_role as Leader)?.ProgressOf(member)?.Match ?? LogIndex.Zero;

    /// <summary>Whether this node leads, and has had no response from a follower for an election timeout.</summary>
    public bool IsSilent(NodeId follower, MonotonicTime now) => (_role as Leader)?.ProgressOf(follower)?.IsSilent(_state, now) ?? false;

    /// <summary>Whether this node leads, and a follower can store no entries before it has got a snapshot.</summary>
    public bool NeedsSnapshot(NodeId follower) => (_role as Leader)?.ProgressOf(follower)?.LagsBehind(_state.Log) ?? false;

    /// <summary>The best target of a transfer; null if this node does not lead, or if no other voter responds.</summary>
    public NodeId? Successor(MonotonicTime now) => (_role as Leader)?.Successor(_state, now);

    /// <summary>Returns an independent copy of the node.</summary>
    public RaftNode Copy() => new(this);

    /// <summary>
    /// Adds the whole state. Two nodes with the same options and the same description behave in the same way from then
    /// on.
    /// </summary>
    public void Describe(ref StateHash hash)
    {
        hash.Add((ulong)_role.Role);
        _role.Describe(ref hash);
        _state.Describe(ref hash);
    }

    /// <summary>Handles a message.</summary>
    public void Step(Message message, MonotonicTime now, Effects effects)
    {
        if (message.To != Id || message.From == Id || IsForeignResponse(message)) return;

        var call = new RaftCall(now, effects);
        Receive(message, call);
        _state.Finish(call);
    }

    /// <summary>
    /// Appends commands to the leader's log in one write. Returns false and does nothing if this node does not lead or
    /// is handing over.
    /// </summary>
    public bool TryPropose(IReadOnlyList<ReadOnlyMemory<byte>> commands, MonotonicTime now, Effects effects)
    {
        var call = new RaftCall(now, effects);
        bool proposed = _role is Leader leader && leader.TryPropose(_state, commands, call);
        _state.Finish(call);
        return proposed;
    }

    /// <summary>Requests a linearizable read. The result appears in <see cref="Effects.Reads"/>, perhaps at once.</summary>
    public void Read(ReadId read, MonotonicTime now, Effects effects)
    {
        var call = new RaftCall(now, effects);
        _role.Read(_state, read, call);
        _state.Finish(call);
    }

    /// <summary>
    /// Starts to hand the leadership over. Returns false if this node does not lead, or if the target is not another
    /// voter.
    /// </summary>
    public bool TryTransfer(NodeId target, MonotonicTime now, Effects effects)
    {
        var call = new RaftCall(now, effects);
        bool begun = _role is Leader leader && leader.TryTransfer(_state, target, call);
        _state.Finish(call);
        return begun;
    }

    /// <summary>
    /// Starts a change of the membership. The change is complete when <see cref="Effects.Committed"/> contains the
    /// first configuration that includes the change and is not joint.
    /// </summary>
    public ChangeRefusal TryChange(ConfigurationChange change, MonotonicTime now, Effects effects)
    {
        var call = new RaftCall(now, effects);
        ChangeRefusal refusal = _role is Leader leader ? leader.TryChange(_state, change, call) : ChangeRefusal.NotLeader;
        _state.Finish(call);
        return refusal;
    }

    /// <summary>
    /// The driver has a snapshot, or will write one on demand. From now on the leader sends it to followers that lag too far. The log
    /// forgets its entries up to and including <paramref name="through"/>. It keeps the entries between that index and the
    /// snapshot's end, so that a follower that lags a little needs no snapshot.
    /// </summary>
    public void Compact(LogBase snapshot, LogIndex through) => _state.Compact(snapshot, through);

    /// <summary>
    /// This node's log went back, so its vote no longer protects the entries that it had acknowledged. Until it has this
    /// committed entry again, it ignores candidates that lack the entry, and does not campaign.
    /// </summary>
    public void RequireEntry(LogPosition committed) => _state.Require(committed);

    /// <summary>The connection to a peer closed and its port refuses new ones, so its process is dead.</summary>
    public void PeerRefused(NodeId peer, MonotonicTime now, Effects effects)
    {
        var call = new RaftCall(now, effects);
        Become(_role.PeerRefused(_state, peer, call), call);
        _state.Finish(call);
    }

    /// <summary>All writes up to this one are durable.</summary>
    public void Written(WriteId through, MonotonicTime now, Effects effects)
    {
        var call = new RaftCall(now, effects);
        _state.Journal.Written(through);
        Become(_role.Written(_state, call), call);
        _state.Finish(call);
    }

    /// <summary>
    /// The driver has run this much later than it should have, so messages may be waiting that it has not read. That time
    /// does not count as silence of the others. Leases and promises still count it, because safety depends on them.
    /// </summary>
    public void Stalled(TimeSpan stall) => _role.Stalled(stall);

    /// <summary>Whether the log has an entry at this index that is neither durable on this node nor committed.</summary>
    public bool IsInFlight(LogIndex index) =>
        index <= _state.Log.Last.Index && index > LogIndex.Larger(_state.Journal.DurableIndex, _state.Commit);

    /// <inheritdoc cref="RaftState.Tune"/>
    public void Tune(TimeSpan timeout, MonotonicTime now)
    {
        TimeSpan before = _state.TimeoutMax;
        _state.Tune(timeout);
        if (_state.TimeoutMax > before) _role.TimeoutRose(_state, _state.TimeoutMax - before, now);
    }

    /// <summary>Handles the passing of time.</summary>
    public void Tick(MonotonicTime now, Effects effects)
    {
        var call = new RaftCall(now, effects);
        Become(_role.Tick(_state, call), call);
        _state.FinishTick(call);
    }

    /// <summary>
    /// Whether the message is a response from a node outside the cluster. Requests are accepted from every node, because
    /// the sender may know a newer configuration: an unknown leader brings it, and an unknown candidate may need this
    /// node's vote (dissertation §4.1). Responses count only from members that were asked. Otherwise a removed member
    /// could depose a leader with its own term.
    /// </summary>
    private bool IsForeignResponse(Message message) =>
        message is PreVoteResponse or VoteResponse or AppendAccepted or AppendRejected or HeartbeatResponse && !_state.Knows(message.From);

    private void Receive(Message message, RaftCall call)
    {
        if (IsUnfitCandidate(message)) return;
        if (message is PreVoteRequest preVote)
        {
            Voting.HandlePreVote(_state, _role, preVote, call);
            return;
        }

        if (IsHeldBack(message, call.Now)) return;

        if (message.Term > _state.Term && ClaimsItsTerm(message)) LearnTerm(message, call);
        if (message.Term < _state.Term) HandleStale(message, call);
        else if (message is VoteRequest vote) Become(Voting.HandleVote(_state, _role, vote, call), call);
        else Become(_role.Step(_state, message, call), call);
    }

    private bool IsUnfitCandidate(Message message) => message switch
    {
        PreVoteRequest request => _state.LacksRequired(request.Last),
        VoteRequest request => _state.LacksRequired(request.Last),
        _ => false,
    };

    /// <summary>
    /// Whether to ignore a candidate, because this node is in contact with a leader that did not request the election. Even the
    /// candidate's higher term would depose that leader.
    /// </summary>
    private bool IsHeldBack(Message message, MonotonicTime now) =>
        message is VoteRequest { LeaderAgreed: false } request
        && (request.Term > _state.Term || _state.IsPromised(now))
        && Voting.HoldsBack(_state, _role, now);

    /// <summary>
    /// Whether the message proves that its term exists. A granted pre-vote repeats the term in the question, and
    /// perhaps no node ever campaigns in that term.
    /// </summary>
    private static bool ClaimsItsTerm(Message message) => message is not PreVoteResponse { Granted: true };

    /// <summary>Becomes a follower in a higher term (§5.1).</summary>
    private void LearnTerm(Message message, RaftCall call)
    {
        _state.EnterTerm(message.Term, vote: NodeId.None);
        RoleCause cause = message is VoteRequest { LeaderAgreed: true } ? RoleCause.Transfer : RoleCause.HigherTerm;
        if (_role is Follower follower) follower.ForgetLeader(_state, cause, call);
        else Become(Follower.Enter(_state, cause, call), call);
    }

    /// <summary>
    /// Responds to a message from an old term, if the sender would otherwise continue in that term. Other old messages are
    /// ignored.
    /// </summary>
    private void HandleStale(Message message, RaftCall call)
    {
        switch (message)
        {
            case AppendRequest request:
                // The response has our term, but the round belongs to an old term, which may have had more rounds. If the
                // sender leads our term when it gets the response, it would think that we confirm rounds that it has not
                // started yet.
                FollowerLog.Reject(_state, request, request.Previous, Replication.NoRound, call);
                break;
            case InstallSnapshot request:
                FollowerLog.Reject(_state, request, request.Snapshot.Last, Replication.NoRound, call);
                break;
            case Heartbeat:
                call.Send(new HeartbeatResponse(Id, message.From, Term, Replication.NoRound), _state.Journal.AfterHardState);
                break;
            case VoteRequest request:
                call.Send(new VoteResponse(Id, request.From, Term, Granted: false), _state.Journal.AfterHardState);
                break;
        }
    }

    private void Become(RoleState next, RaftCall call)
    {
        if (next == _role) return;

        _role.Leave(call);
        _role = next;
    }
}
