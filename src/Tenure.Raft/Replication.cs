namespace Tenure.Raft;

/// <summary>
/// The leader's part of AppendEntries (§5.3) and InstallSnapshot (§7). There is one <see cref="Progress"/> for each
/// follower, and this class calculates what a quorum has reached.
/// </summary>
internal sealed class Replication
{
    /// <summary>The round in a response that confirms no round.</summary>
    public const ulong NoRound = 0;

    /// <summary>
    /// A follower with a backlog that is more rounds behind gets only the rounds that keep it from campaigning. The quorum
    /// does without it, and the rounds of many reads would fill its link.
    /// </summary>
    private const ulong MaxRoundsBehind = 8;

    /// <summary>
    /// All members of the newest and of the committed configuration, except this node, in the order of their ids. A
    /// removed member still gets messages until the removal is committed, so that it learns of it.
    /// </summary>
    private Progress[] _followers = [];

    public Replication(RaftState state, MonotonicTime now) => Follow(state, state.Log.Last.Index.Next, now);

    private Replication(Replication other)
    {
        _followers = [.. other._followers.Select(progress => progress.Copy())];
        Round = other.Round;
    }

    /// <summary>The newest heartbeat round of this term. The first requests of the term belong to round 1.</summary>
    public ulong Round { get; private set; } = 1;

    public ReadOnlySpan<Progress> Followers => _followers;

    public Replication Copy() => new(this);

    public void Describe(ref StateHash hash)
    {
        hash.Add((ulong)_followers.Length);
        foreach (Progress progress in _followers) progress.Describe(ref hash);
        hash.Add(Round);
    }

    /// <summary>Returns null if the node is not a follower.</summary>
    public Progress? Find(NodeId id)
    {
        foreach (Progress progress in _followers)
            if (progress.Id == id) return progress;
        return null;
    }

    /// <summary>Changes the followers after a new configuration.</summary>
    /// <param name="next">The first entry to send to new followers.</param>
    public void Follow(RaftState state, LogIndex next, MonotonicTime now)
    {
        IEnumerable<NodeId> others = state.Peers.Select(member => member.Id).Where(id => id != state.Id).Order();
        _followers = [.. others.Select(id => Find(id) ?? new Progress(id, next, now))];
    }

    /// <summary>Stops sending to members that the committed configuration has removed.</summary>
    public void Release(RaftState state)
    {
        if (_followers.Length < state.Configuration.Members.Length) return;
        _followers = [.. _followers.Where(follower => state.Configuration.Contains(follower.Id))];
    }

    /// <summary>
    /// Starts a heartbeat round. A heartbeat has no entries, but contains the position where the leader thinks that the
    /// follower is. If a request was lost, the consistency check fails and shows this.
    /// </summary>
    public void BeginRound(RaftState state, RaftCall call)
    {
        Round++;
        foreach (Progress progress in _followers)
        {
            if (state.Options.HeartbeatsOvertake && progress.HasBacklog(state, call.Now) && !progress.KeepsLosingEntries(state))
            {
                if (Round > progress.AcknowledgedRound + MaxRoundsBehind && call.Now < progress.HeartbeatDue) continue;
                SendHeartbeat(state, progress, call);
            }

            if (state.Options.HeartbeatsOvertake) progress.RoundSent(Round, call.Now);
            Send(state, progress, [], call);
            if (progress.LagsBehind(state.Log)) SendSnapshot(state, progress, call);
        }
    }

    public void SendEntriesToAll(RaftState state, RaftCall call)
    {
        Entry[] batch = [];
        foreach (Progress progress in _followers) SendEntries(state, progress, ref batch, call);
    }

    public void SendEntries(RaftState state, Progress progress, RaftCall call)
    {
        Entry[] batch = [];
        SendEntries(state, progress, ref batch, call);
    }

    /// <summary>
    /// Sends the commit index to followers that no other message has informed. A follower can commit only what it was sent.
    /// </summary>
    public void SendCommit(RaftState state, RaftCall call)
    {
        foreach (Progress progress in _followers)
        {
            LogIndex committable = LogIndex.Smaller(state.Commit, progress.Next.Previous);
            if (progress.Replicates && progress.SentCommit < committable) Send(state, progress, [], call);
        }
    }

    /// <summary>
    /// The highest index that a quorum has durably. The leader's own disk counts in the same way as the others, as soon
    /// as it has responded.
    /// </summary>
    public LogIndex QuorumMatch(RaftState state)
    {
        ReadOnlySpan<ClusterMember> members = state.Configuration.Members;
        Span<LogIndex> matches = stackalloc LogIndex[members.Length];
        for (int i = 0; i < matches.Length; i++) matches[i] = Find(members[i].Id)?.Match ?? state.Journal.DurableIndex;
        return state.Configuration.ReachedByQuorum<LogIndex>(matches);
    }

    /// <summary>The newest round that a quorum has responded. This node still led when that round began.</summary>
    public ulong ConfirmedRound(RaftState state)
    {
        ReadOnlySpan<ClusterMember> members = state.Configuration.Members;
        Span<ulong> rounds = stackalloc ulong[members.Length];
        for (int i = 0; i < rounds.Length; i++) rounds[i] = Find(members[i].Id)?.AcknowledgedRound ?? Round;
        return state.Configuration.ReachedByQuorum<ulong>(rounds);
    }

    /// <summary>The latest time since which a quorum has been in contact. A node always counts itself.</summary>
    public MonotonicTime LastQuorumContact(RaftState state)
    {
        ReadOnlySpan<ClusterMember> members = state.Configuration.Members;
        Span<MonotonicTime> times = stackalloc MonotonicTime[members.Length];
        for (int i = 0; i < times.Length; i++) times[i] = Find(members[i].Id)?.LastContact ?? MonotonicTime.Never;
        return state.Configuration.ReachedByQuorum<MonotonicTime>(times);
    }

    /// <summary>
    /// Returns the voter that is furthest along among those that respond, if there is one. Of voters with the same entries,
    /// one that has missed the last heartbeats may be paused.
    /// </summary>
    public Progress? Successor(RaftState state, MonotonicTime now)
    {
        Progress? best = null;
        foreach (Progress follower in _followers)
        {
            if (!state.Configuration.IsLastingVoter(follower.Id) || follower.IsSilent(state, now)) continue;
            if (best is null || (follower.Match, follower.AcknowledgedRound).CompareTo((best.Match, best.AcknowledgedRound)) > 0)
                best = follower;
        }

        return best;
    }

    private void SendHeartbeat(RaftState state, Progress progress, RaftCall call)
    {
        LogPosition match = progress.Match < state.Log.Base.Index ? LogPosition.Start : state.Log.PositionAt(progress.Match);
        call.Send(new Heartbeat(state.Id, progress.Id, state.Term, match, state.Commit, Round));
        progress.HeartbeatDue = call.Now + (state.Options.EffectiveHeartbeatInterval / 2);
    }

    /// <summary>Sends entries. Followers at the same position, which is the usual case, share one array.</summary>
    private void SendEntries(RaftState state, Progress progress, ref Entry[] batch, RaftCall call)
    {
        if (progress.LagsBehind(state.Log)) SendSnapshot(state, progress, call);
        else
        {
            while (progress.Next <= state.Log.Last.Index && progress.MaySend(state.Options))
            {
                if (batch.Length == 0 || batch[0].Index != progress.Next)
                    batch = state.Log.From(progress.Next, state.Options.MaxAppendBytes);
                Send(state, progress, batch, call);
            }
        }
    }

    /// <summary>
    /// Sends entries from the follower's position. If the follower needs entries that are only in the snapshot, the
    /// position is the snapshot's end. The follower accepts that position once it has the snapshot, even if its response
    /// to the snapshot was lost.
    /// </summary>
    private void Send(RaftState state, Progress progress, Entry[] entries, RaftCall call)
    {
        LogPosition previous = progress.LagsBehind(state.Log)
            ? state.Snapshot.Last
            : state.Log.PositionAt(progress.Next.Previous);
        call.Send(new AppendRequest(state.Id, progress.Id, state.Term, previous, entries, state.Commit, Round));
        progress.Sent(entries, state.Commit, Round);
    }

    /// <summary>
    /// Sends a snapshot, only one at a time to each follower. If the follower has been silent for an election timeout,
    /// the snapshot may be lost, and is sent again.
    /// </summary>
    private void SendSnapshot(RaftState state, Progress progress, RaftCall call)
    {
        if (call.Now < progress.SnapshotDue) return;

        call.Send(new InstallSnapshot(state.Id, progress.Id, state.Term, state.Snapshot, Round));
        progress.SnapshotSent(due: call.Now + state.Options.ElectionTimeoutMax);
    }
}
