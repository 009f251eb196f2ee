namespace Tenure.Raft;

/// <summary>
/// Follows a leader, or waits for one until its election timeout. The timeout restarts only when the node is contacted by the
/// leader or gives a vote (§5.2). If a refused candidate restarted it, too, that candidate could keep a better one from
/// campaigning.
/// </summary>
internal sealed class Follower : RoleState
{
    private readonly ForwardedReads _reads;
    private NodeId _leader;
    private MonotonicTime _lastContact;
    private MonotonicTime _electionDeadline;

    /// <summary>The leader whose port has refused a connection, so that the next election need not wait for timeouts.</summary>
    private NodeId _dead;

    private Follower(MonotonicTime electionDeadline)
    {
        _reads = new ForwardedReads();
        _electionDeadline = electionDeadline;
    }

    private Follower(Follower other)
    {
        _reads = other._reads.Copy();
        _leader = other._leader;
        _lastContact = other._lastContact;
        _electionDeadline = other._electionDeadline;
        _dead = other._dead;
    }

    public override Role Role => Role.Follower;

    public override NodeId KnownLeader => _leader;

    public override MonotonicTime Deadline => MonotonicTime.Earlier(_electionDeadline, _reads.Deadline);

    private bool IsFastTakeover => _dead != NodeId.None;

    /// <summary>Creates the role in which a node starts. It knows only what is on its disk.</summary>
    public static Follower Start(RaftState state, MonotonicTime now)
    {
        state.Promise(now);
        return new Follower(state.DrawElectionDeadline(now));
    }

    public static Follower Enter(RaftState state, RoleCause cause, RaftCall call)
    {
        state.Announce(Role.Follower, NodeId.None, cause, call);
        return new Follower(state.DrawElectionDeadline(call.Now));
    }

    /// <summary>Changes from another role to a follower, because the node has a message from the leader of its own term.</summary>
    public static RoleState EnterAndStep(RaftState state, Message message, RaftCall call) =>
        new Follower(state.DrawElectionDeadline(call.Now)).Step(state, message, call);

    public override Follower Copy() => new(this);

    public override void Describe(ref StateHash hash)
    {
        _reads.Describe(ref hash);
        hash.Add(_leader.Value);
        if (_leader != NodeId.None) hash.Add(_lastContact);
        hash.Add(_electionDeadline);
        hash.Add(_dead.Value);
    }

    public override RoleState Step(RaftState state, Message message, RaftCall call)
    {
        switch (message)
        {
            case AppendRequest request:
                Follow(state, request.From, call);
                FollowerLog.Handle(state, request, call);
                return this;
            case Heartbeat heartbeat:
                Follow(state, heartbeat.From, call);
                FollowerLog.Handle(state, heartbeat, call);
                return this;
            case InstallSnapshot request:
                Follow(state, request.From, call);
                FollowerLog.Handle(state, request, call);
                return this;
            case ReadIndexResponse response:
                _reads.Complete(response, call);
                return this;
            case TimeoutNow when state.MayCampaign:
                return Candidate.Enter(state, RoleCause.Transfer, call);
            default:
                return this;
        }
    }

    public override RoleState Tick(RaftState state, RaftCall call)
    {
        _reads.RepeatOverdue(state, _leader, call);
        if (call.Now < _electionDeadline) return this;
        if (state.MayCampaign) return Voting.Campaign(state, IsFastTakeover ? RoleCause.LeaderPortRefuses : state.CauseOfTimeout, call);

        // A learner, a removed member, or a node that knows no other: it waits for a message.
        ForgetLeader(state, state.CauseOfTimeout, call);
        AwaitElection(state, call);
        return this;
    }

    public override bool HasLeaderContact(RaftState state, MonotonicTime now) =>
        _leader != NodeId.None && now < _lastContact + state.TimeoutMin;

    public override void Read(RaftState state, ReadId read, RaftCall call)
    {
        if (_leader == NodeId.None || !_reads.TryAdd(read, call.Now + state.ReadTimeout))
            call.Effects.Reads.Add(new ReadOutcome(read, null));
        else
            call.Send(new ReadIndexRequest(state.Id, _leader, state.Term, read));
    }

    /// <summary>
    /// The leader's process is dead. The voters request pre-votes one after another, in the order of their ids. So the
    /// first one has its responses before the others start.
    /// </summary>
    public override RoleState PeerRefused(RaftState state, NodeId peer, RaftCall call)
    {
        if (!state.Options.ActOnRefusedConnections || peer == NodeId.None || peer != _leader) return this;

        ForgetLeader(state, RoleCause.LeaderPortRefuses, call);
        _dead = peer;
        _electionDeadline = TurnAfter(NodeId.None, state, call.Now);
        return Tick(state, call);
    }

    public override void Stalled(TimeSpan stall)
    {
        if (_leader == NodeId.None) return;
        _lastContact += stall;
        _electionDeadline += stall;
    }

    public override void TimeoutRose(RaftState state, TimeSpan growth, MonotonicTime now)
    {
        if (_leader != NodeId.None) _electionDeadline += growth;
    }

    public override void Leave(RaftCall call) => _reads.FailAll(call);

    /// <summary>The leader no longer leads, for example because the term is new. The election timeout continues.</summary>
    public void ForgetLeader(RaftState state, RoleCause cause, RaftCall call)
    {
        _leader = NodeId.None;
        _lastContact = MonotonicTime.Zero;
        _reads.FailAll(call);
        state.Announce(Role.Follower, NodeId.None, cause, call);
    }

    /// <summary>This node has given its vote, so it waits for the candidate to win.</summary>
    public void AwaitElection(RaftState state, RaftCall call)
    {
        _dead = NodeId.None;
        _electionDeadline = state.DrawElectionDeadline(call.Now);
    }

    /// <summary>
    /// Another voter has requested pre-votes first, and its log is as good as ours. So this node does not compete with
    /// it.
    /// </summary>
    public void YieldFastTakeover(RaftState state, RaftCall call)
    {
        if (IsFastTakeover) AwaitElection(state, call);
    }

    /// <summary>This node has refused a voter whose turn came first, so it waits only for the voters between the two.</summary>
    public void SkipTurnOf(NodeId refused, RaftState state, RaftCall call)
    {
        if (IsFastTakeover) _electionDeadline = MonotonicTime.Earlier(_electionDeadline, TurnAfter(refused, state, call.Now));
    }

    /// <summary>When this node requests pre-votes, if the turns of all voters up to the given one are over.</summary>
    private MonotonicTime TurnAfter(NodeId last, RaftState state, MonotonicTime now)
    {
        int rank = 0;
        foreach (ClusterMember member in state.Configuration.Members)
            if (!member.IsLearner && member.Id != _dead && member.Id.CompareTo(last) > 0 && member.Id.CompareTo(state.Id) < 0) rank++;
        return now + (state.Options.HeartbeatInterval / 5 * rank);
    }

    private void Follow(RaftState state, NodeId leader, RaftCall call)
    {
        Invariant.Holds(_leader == NodeId.None || _leader == leader);
        _leader = leader;
        _lastContact = call.Now;
        state.Promise(call.Now);
        AwaitElection(state, call);
        state.Announce(Role.Follower, leader, RoleCause.LeaderHeard, call);
    }
}
