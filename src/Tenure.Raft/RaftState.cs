namespace Tenure.Raft;

/// <summary>
/// The state that a member has in every role: its term and vote, its log with the configuration, how much of the log is
/// committed and durable, and its random numbers. State that only one role needs is in the type of that role.
/// </summary>
internal sealed class RaftState
{
    private readonly RaftOptions _options;
    private SplitMix64 _random;
    private LogIndex _emitted;
    private MonotonicTime _commitWriteDue = MonotonicTime.Never;
    private MonotonicTime _promisedUntil = MonotonicTime.LongAgo;
    private (Role Role, Term Term, NodeId Leader) _announced;

    /// <summary>A committed entry that this node has lost, or had lost: see <see cref="RaftNode.RequireEntry"/>.</summary>
    private LogPosition _required = LogPosition.Start;

    /// <summary>When this node last knew of a live leader. Only observers need this, so it does not influence the node.</summary>
    private MonotonicTime? _leaderSeenAt;

    /// <summary>The configurations in the last announcement to the driver.</summary>
    private (Configuration Newest, Configuration Committed) _announcedPeers;

    public RaftState(RaftOptions options, HardState state, LogBase start, IReadOnlyList<Entry> log, ulong seed)
    {
        Invariant.Holds(options.Problem() is null);
        _options = options;
        (TimeoutMin, TimeoutMax) = (options.ElectionTimeoutMin, options.ElectionTimeoutMax);
        _random = new SplitMix64(seed);
        Snapshot = start;
        Log = new RaftLog(start, log);
        // A snapshot becomes durable before the term in which it arrived. If the node stops in between, it continues in
        // that term.
        if (Log.Base.Term > state.Term) state = state with { Term = Log.Base.Term, Vote = NodeId.None };
        Invariant.Holds(Log.Last.Term <= state.Term);
        Journal = new Journal(state, Log.Last.Index);
        Term = state.Term;
        Vote = state.Vote;
        Commit = LogIndex.Larger(Log.Base.Index, LogIndex.Smaller(state.Commit, Log.Last.Index));
        _emitted = Log.Base.Index;
        _announced = (Role.Follower, Term, NodeId.None);
        _announcedPeers = (Configuration, CommittedConfiguration);
    }

    private RaftState(RaftState other)
    {
        _options = other._options;
        _random = other._random;
        _emitted = other._emitted;
        _commitWriteDue = other._commitWriteDue;
        _promisedUntil = other._promisedUntil;
        _required = other._required;
        _announced = other._announced;
        _leaderSeenAt = other._leaderSeenAt;
        _announcedPeers = other._announcedPeers;
        Snapshot = other.Snapshot;
        Log = other.Log.Copy();
        Journal = other.Journal.Copy();
        Term = other.Term;
        Vote = other.Vote;
        Commit = other.Commit;
        SyncTime = other.SyncTime;
        (TimeoutMin, TimeoutMax) = (other.TimeoutMin, other.TimeoutMax);
    }

    public RaftOptions Options => _options;

    public NodeId Id => _options.Id;

    public RaftLog Log { get; }

    public Journal Journal { get; }

    /// <summary>
    /// The newest durable snapshot, for followers that are too far behind. Its last position is not before the log's
    /// base.
    /// </summary>
    public LogBase Snapshot { get; private set; }

    public Term Term { get; private set; }

    public NodeId Vote { get; private set; }

    public LogIndex Commit { get; private set; }

    /// <inheritdoc cref="RaftNode.SyncTime"/>
    public TimeSpan SyncTime { get; set; }

    /// <summary>The shortest election timeout that is in effect.</summary>
    public TimeSpan TimeoutMin { get; private set; }

    /// <inheritdoc cref="RaftNode.ElectionTimeout"/>
    public TimeSpan TimeoutMax { get; private set; }

    /// <summary>
    /// How long a leader continues without a quorum. With tuning, a short timeout would gain nothing: followers that no
    /// longer receive heartbeats elect another leader anyway.
    /// </summary>
    public TimeSpan QuorumTimeout => _options.Tuning is null ? TimeoutMax : Longer(TimeoutMax, 2 * _options.ElectionTimeoutMax);

    /// <summary>For how long after the last responses of a quorum a leader refuses candidates.</summary>
    public TimeSpan LeaderStickiness => _options.Tuning is null ? TimeoutMin : QuorumTimeout * 3 / 5;

    /// <summary>How long a follower waits for the response to a forwarded read before it repeats the request.</summary>
    public TimeSpan ReadTimeout => Longer(TimeoutMax, _options.ElectionTimeoutMax);

    /// <summary>The newest configuration in the log, committed or not (§6).</summary>
    public Configuration Configuration => Log.Configuration;

    /// <summary>
    /// The members of the newest configuration. Until it is committed, this includes the members that it removes,
    /// because they may still be needed.
    /// </summary>
    public IReadOnlyList<ClusterMember> Peers =>
        [.. Configuration.Members, .. CommittedConfiguration.Members.ToArray().Where(member => !Configuration.Contains(member.Id))];

    public bool IsConfigurationCommitted => Log.ConfigurationIndex <= Commit;

    /// <summary>
    /// Whether this node may campaign. Only voters may. A voter that the newest configuration removes may still be
    /// needed to commit that configuration, because its log may be the only one that is good enough (dissertation
    /// §4.2.2).
    /// </summary>
    public bool MayCampaign => (Configuration.IsVoter(Id) || CommittedConfiguration.IsVoter(Id)) && !LacksRequired(Log.Last);

    public MonotonicTime NextDeadline => _emitted < Commit ? MonotonicTime.Zero : _commitWriteDue;

    /// <summary>The newest configuration that this node knows to be committed.</summary>
    public Configuration CommittedConfiguration => Log.ConfigurationAt(Commit);

    /// <summary>Whether a leader may rely on this member to elect nobody else for the shortest configured timeout.</summary>
    private bool MakesPromises => _options.LeaseReads || _options.HoldsVotesBack;

    private HardState HardState => new(Term, Vote, Commit);

    public RaftState Copy() => new(this);

    public void Describe(ref StateHash hash)
    {
        // With only one possible timeout, random numbers have no effect.
        if (_options.ElectionTimeoutMin < _options.ElectionTimeoutMax) _random.Describe(ref hash);
        hash.Add(_emitted.Value);
        hash.Add(_commitWriteDue);
        hash.Add(_promisedUntil);
        _required.Describe(ref hash);
        if (SyncTime > TimeSpan.Zero) hash.Add((ulong)SyncTime.Ticks);
        if (_options.Tuning is not null) hash.Add((ulong)TimeoutMax.Ticks);
        hash.Add((ulong)_announced.Role);
        hash.Add(_announced.Term.Value);
        hash.Add(_announced.Leader.Value);
        Snapshot.Describe(ref hash);
        Log.Describe(ref hash);
        Journal.Describe(ref hash);
        HardState.Describe(ref hash);
    }

    /// <summary>
    /// Whether another node belongs to the cluster for this node. Until a configuration is committed, the members that
    /// it removes still belong to it.
    /// </summary>
    public bool Knows(NodeId id) => Configuration.Contains(id) || CommittedConfiguration.Contains(id);

    /// <summary>
    /// Promises a leader that this node elects nobody else for a shortest election timeout, even if its term or role
    /// changes. Lease reads, and leaders that rely on deadlines, depend on this. A node that starts acts as if it had
    /// promised this just before it stopped.
    /// </summary>
    public void Promise(MonotonicTime now)
    {
        if (MakesPromises) _promisedUntil = now + _options.ElectionTimeoutMin;
    }

    /// <summary>
    /// Sets the election timeout. A member that makes promises never goes below its configured one, because a campaign
    /// within a promise would be a vote for itself.
    /// </summary>
    public void Tune(TimeSpan timeout)
    {
        TimeoutMax = MakesPromises ? Longer(timeout, _options.ElectionTimeoutMax) : timeout;
        TimeoutMin = MakesPromises ? Longer(TimeoutMax * 3 / 5, _options.ElectionTimeoutMin) : TimeoutMax * 3 / 5;
    }

    public void Require(LogPosition committed) => _required = committed > _required ? committed : _required;

    /// <summary>Whether a log that ends here lacks a committed entry that this node's own log cannot vouch for.</summary>
    public bool LacksRequired(LogPosition last) => last < _required && Log.Last < _required;

    public bool IsPromised(MonotonicTime now) => now < _promisedUntil;

    /// <summary>
    /// Draws when to campaign. An election needs two syncs in a row: the candidate's vote and then a voter's. So a node
    /// whose term or vote is not durable yet allows for both. Otherwise, on disks that take half an election timeout,
    /// every election would be given up just before it succeeds. Safety never depends on this time.
    /// </summary>
    public MonotonicTime DrawElectionDeadline(MonotonicTime now) =>
        now + _random.Between(TimeoutMin, TimeoutMax)
            + (Journal.AfterHardState == WriteId.None ? TimeSpan.Zero : 2 * SyncTime);

    public void EnterTerm(Term term, NodeId vote)
    {
        Invariant.Holds(term > Term);
        Term = term;
        Vote = vote;
        Journal.StageHardState();
    }

    public void GrantVote(NodeId candidate)
    {
        Invariant.Holds(Vote == NodeId.None);
        Vote = candidate;
        Journal.StageHardState();
    }

    public void Append(Entry[] entries)
    {
        Log.Append(entries);
        Journal.StageEntries(entries);
    }

    public void TruncateFrom(LogIndex first)
    {
        if (first <= Commit)
            throw new InvariantException(
                $"the leader has another entry {first} than this member has committed, so members have lost their data");
        Log.TruncateFrom(first);
        Journal.StageTruncation(first);
    }

    public void CommitTo(LogIndex index, MonotonicTime now)
    {
        if (index <= Commit) return;

        Invariant.Holds(index <= Log.Last.Index);
        Commit = index;
        _commitWriteDue = MonotonicTime.Earlier(_commitWriteDue, now + _options.HeartbeatInterval);
    }

    /// <summary>Replaces the log and the committed state by a leader's snapshot.</summary>
    public void Restore(LogBase snapshot, RaftCall call)
    {
        Invariant.Holds(snapshot.Last.Index > Commit);
        Journal.StageRestart(snapshot.Last, kept: Commit);
        Log.Restart(snapshot);
        Snapshot = snapshot;
        Commit = snapshot.Last.Index;
        _emitted = Commit;
        call.Effects.Restore = snapshot;
        call.Effects.Committed.Clear();
    }

    /// <summary>
    /// The driver can provide a snapshot. Entries up to <paramref name="through"/>, including it, are no longer
    /// needed.
    /// </summary>
    public void Compact(LogBase snapshot, LogIndex through)
    {
        Invariant.Holds(snapshot.Last.Index <= _emitted && Log.Agrees(snapshot.Last));
        Invariant.Holds(through <= snapshot.Last.Index);
        if (snapshot.Last.Index > Snapshot.Last.Index) Snapshot = snapshot;
        if (through > Log.Base.Index) Log.Compact(through);
    }

    /// <summary>Notifies observers about a change. It does nothing if they already know.</summary>
    public void Announce(Role role, NodeId leader, RoleCause cause, RaftCall call)
    {
        if (_announced.Leader == Id) _leaderSeenAt = call.Now;
        if (_announced != (role, Term, leader))
        {
            _announced = (role, Term, leader);
            call.Effects.RoleChanges.Add(new RoleChange(role, Term, leader, cause, call.Now - _leaderSeenAt));
        }

        if (leader != NodeId.None) _leaderSeenAt = call.Now;
    }

    /// <summary>Why this node misses a leader when its election timeout is over.</summary>
    public RoleCause CauseOfTimeout => _leaderSeenAt is null ? RoleCause.Started : RoleCause.LeaderSilent;

    /// <summary>Ends a call. The collected changes become one write, and newly committed entries are returned once.</summary>
    public void Finish(RaftCall call)
    {
        Journal.Flush(HardState, call.Effects);
        if (!Journal.IsCommitUnsaved(HardState)) _commitWriteDue = MonotonicTime.Never;

        while (_emitted < Commit)
        {
            _emitted = _emitted.Next;
            call.Effects.Committed.Add(Log[_emitted]);
        }

        AnnouncePeers(call);
    }

    /// <summary>Gives the commit index its own write, if there was no other write for the time of a heartbeat.</summary>
    public void FinishTick(RaftCall call)
    {
        Journal.Flush(HardState, call.Effects);
        if (call.Now >= _commitWriteDue) Journal.FlushCommit(HardState, call.Effects);
        Finish(call);
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private void AnnouncePeers(RaftCall call)
    {
        (Configuration, Configuration) current = (Configuration, CommittedConfiguration);
        if (_announcedPeers == current) return;

        _announcedPeers = current;
        call.Effects.Peers = Peers;
    }
}
