namespace Tenure.Raft;

/// <summary>
/// What a leader knows about one follower's log. As long as the leader does not know where the two logs agree, it sends
/// one request at a time. After that, it sends requests without waiting for responses. If the next entry is no longer in
/// the log, the follower gets a snapshot.
/// </summary>
internal sealed class Progress
{
    /// <summary>So many unacknowledged bytes can delay a heartbeat noticeably: they take 65 ms at 2 Mbit/s.</summary>
    private const int BacklogBytes = 16 << 10;

    private const int MaxLosses = 2;

    /// <summary>
    /// The last index, the memory and the heartbeat round of each unacknowledged request with entries, at most
    /// <see cref="RaftOptions.MaxInflightAppends"/>.
    /// </summary>
    private readonly Queue<(LogIndex Last, long Bytes, ulong Round)> _inflight;

    private long _inflightBytes;
    private bool _replicates;
    private bool _probeSent;

    /// <summary>How often entries were lost on their way since <see cref="Match"/> last rose, at this commit index.</summary>
    private (int Count, LogIndex Commit) _losses;

    /// <summary>Whether the position is confirmed, but a long probe is not. If that was lost, all behind it would be rejected.</summary>
    private bool _awaitsProbe;

    /// <summary>The leader's heartbeat round when <see cref="Match"/> last rose.</summary>
    private ulong _matchRound;

    /// <summary>All requests that were sent before this time have arrived or are lost.</summary>
    private MonotonicTime _deliveredUntil;

    /// <summary>The round that is being timed on its way behind the entries, if any.</summary>
    private (ulong Round, MonotonicTime SentAt)? _timed;

    public Progress(NodeId id, LogIndex next, MonotonicTime lastContact)
    {
        _inflight = [];
        Id = id;
        Next = next;
        LastContact = lastContact;
        _deliveredUntil = lastContact;
    }

    private Progress(Progress other)
    {
        _inflight = new(other._inflight);
        _inflightBytes = other._inflightBytes;
        _replicates = other._replicates;
        _probeSent = other._probeSent;
        _losses = other._losses;
        _awaitsProbe = other._awaitsProbe;
        _matchRound = other._matchRound;
        _deliveredUntil = other._deliveredUntil;
        _timed = other._timed;
        HeartbeatDue = other.HeartbeatDue;
        Id = other.Id;
        Match = other.Match;
        Next = other.Next;
        SnapshotDue = other.SnapshotDue;
        SentCommit = other.SentCommit;
        AcknowledgedRound = other.AcknowledgedRound;
        LastContact = other.LastContact;
        HasCaughtUp = other.HasCaughtUp;
    }

    /// <summary>The follower.</summary>
    public NodeId Id { get; }

    /// <summary>The follower has the leader's log durably up to this index. It falls only in <see cref="ForgetMatch"/>.</summary>
    public LogIndex Match { get; private set; } = LogIndex.Zero;

    /// <summary>The next entry to send; always above <see cref="Match"/>.</summary>
    public LogIndex Next { get; private set; }

    /// <summary>When a snapshot may be sent, or sent again. Until then, one is on its way.</summary>
    public MonotonicTime SnapshotDue { get; private set; } = MonotonicTime.LongAgo;

    /// <summary>When a follower with a backlog gets the next round, even if it has not responded to earlier ones.</summary>
    public MonotonicTime HeartbeatDue { get; set; } = MonotonicTime.LongAgo;

    /// <summary>The highest commit index that was sent to the follower.</summary>
    public LogIndex SentCommit { get; private set; } = LogIndex.Zero;

    /// <summary>The highest heartbeat round that the follower has responded.</summary>
    public ulong AcknowledgedRound { get; private set; }

    public MonotonicTime LastContact { get; private set; }

    /// <summary>
    /// Whether the follower once had all committed entries and has not fallen back since. Entries that it lacks now are
    /// on their way (dissertation §4.2.1).
    /// </summary>
    public bool HasCaughtUp { get; private set; }

    public bool Replicates => _replicates;

    public Progress Copy() => new(this);

    public void Describe(ref StateHash hash)
    {
        hash.Add((ulong)_inflight.Count);
        foreach ((LogIndex last, _, _) in _inflight) hash.Add(last.Value);
        hash.Add(_replicates);
        hash.Add(_probeSent);
        hash.Add((ulong)_losses.Count);
        hash.Add(_losses.Commit.Value);
        hash.Add(_awaitsProbe);
        hash.Add(_matchRound);
        hash.Add(_deliveredUntil);
        hash.Add(_timed?.Round ?? Replication.NoRound);
        hash.Add(_timed?.SentAt ?? MonotonicTime.Never);
        hash.Add(HeartbeatDue);
        hash.Add(Id.Value);
        hash.Add(Match.Value);
        hash.Add(Next.Value);
        hash.Add(SnapshotDue);
        hash.Add(SentCommit.Value);
        hash.Add(AcknowledgedRound);
        hash.Add(LastContact);
        hash.Add(HasCaughtUp);
    }

    /// <summary>Whether the follower needs a snapshot, because its next entry is no longer in the log.</summary>
    public bool LagsBehind(RaftLog log) => Next <= log.Base.Index;

    public bool IsSilent(RaftState state, MonotonicTime now) => now >= LastContact + state.QuorumTimeout;

    /// <summary>
    /// Whether a request may have to wait on its way: behind entries, behind a probe or a snapshot of any size, or, if the
    /// follower's responses are late, behind many short requests or something that this leader does not know of.
    /// </summary>
    public bool HasBacklog(RaftState state, MonotonicTime now) =>
        _inflightBytes >= BacklogBytes
        || !_replicates
        || LagsBehind(state.Log)
        || now > _deliveredUntil + (state.Options.EffectiveHeartbeatInterval * 3 / 2);

    public bool MaySend(RaftOptions options) => _replicates && !_awaitsProbe
        ? _inflight.Count < options.MaxInflightAppends && _inflightBytes < options.MaxInflightBytes
        : !_probeSent;

    public void Sent(Entry[] entries, LogIndex commit, ulong round)
    {
        SentCommit = LogIndex.Larger(SentCommit, commit);
        if (entries.Length == 0) return;

        _probeSent = true;
        long bytes = 0;
        foreach (ref readonly Entry entry in entries.AsSpan()) bytes += entry.MemoryBytes;

        // Repeating a short probe is faster than finding out whether it was lost.
        if (!_replicates && bytes < BacklogBytes) return;
        _inflight.Enqueue((entries[^1].Index, bytes, round));
        _inflightBytes += bytes;
        if (_replicates) Next = entries[^1].Index.Next;
    }

    public void RoundSent(ulong round, MonotonicTime now) => _timed ??= (round, now);

    public void SnapshotSent(MonotonicTime due)
    {
        SnapshotDue = due;
        HasCaughtUp = false;
    }

    public void Acknowledge(ulong round, MonotonicTime now)
    {
        AcknowledgeHeartbeat(round, now);
        if (_timed is not { } timed || round < timed.Round) return;
        _deliveredUntil = timed.SentAt;
        _timed = null;
    }

    public void AcknowledgeHeartbeat(ulong round, MonotonicTime now)
    {
        AcknowledgedRound = Math.Max(AcknowledgedRound, round);
        LastContact = now;
    }

    /// <summary>The leader could not receive from the follower for this time.</summary>
    public void Excuse(TimeSpan stall) => LastContact += stall;

    /// <summary>Handles an acceptance. An old or repeated one contains nothing new, and changes nothing.</summary>
    /// <param name="round">The leader's present heartbeat round.</param>
    public void Accepted(LogIndex match, ulong round)
    {
        if (match > Match) _matchRound = round;
        if (match > Match) _losses = default;
        Match = LogIndex.Larger(Match, match);
        Next = LogIndex.Larger(Next, Match.Next);
        while (_inflight.Count > 0 && _inflight.Peek().Last <= Match) _inflightBytes -= _inflight.Dequeue().Bytes;
        _awaitsProbe &= _inflight.Count > 0;
        if (_replicates || Next != Match.Next) return;
        _replicates = true;

        // A heartbeat has confirmed the position while the probe may be on its way to the follower's disk. The next one checks that.
        _awaitsProbe = _inflight.Count > 0;
        if (_awaitsProbe) Next = _inflight.Peek().Last.Next;
    }

    /// <summary>
    /// Compares the follower with a leader's commit index. The follower has caught up if it has everything up to there.
    /// </summary>
    public void CompareWith(LogIndex commit) => HasCaughtUp |= Match >= commit;

    /// <summary>
    /// Whether a rejection proves that the follower has lost entries that it had acknowledged. A delayed rejection may
    /// show a log that ends before <see cref="Match"/>, too. But a request of a later round was sent after the
    /// acknowledgement had arrived.
    /// </summary>
    public bool HasLostEntries(AppendRejected rejection) => rejection.Round > _matchRound && rejection.Hint.Index < Match;

    /// <summary>
    /// Whether the rejected request may have left before a backlog that is still on its way, as a heartbeat behind a snapshot
    /// does. If entries were lost, the follower rejects the next round, too.
    /// </summary>
    public bool MayPrecedeBacklog(AppendRejected rejection) =>
        _replicates && _inflightBytes >= BacklogBytes && rejection.Round <= _inflight.Peek().Round;

    public void CountLoss(LogIndex commit) => _losses = (commit == _losses.Commit ? Math.Min(_losses.Count + 1, MaxLosses) : 1, commit);

    /// <summary>
    /// Whether entries are lost again and again while nothing is committed, as on links that drop only large packets.
    /// Heartbeats that overtake them would keep the follower from electing a leader that can replicate.
    /// </summary>
    public bool KeepsLosingEntries(RaftState state) => _losses == (MaxLosses, state.Commit) && state.Commit < state.Log.Last.Index;

    /// <summary>Stops counting the follower for any entry, until it acknowledges entries again.</summary>
    public void ForgetMatch() => (Match, SentCommit, HasCaughtUp) = (LogIndex.Zero, LogIndex.Zero, false);

    /// <summary>
    /// Goes back to sending one request at a time, from the last position that may still match. If no request from the
    /// present position can have caused the rejection, it is old, and must not undo what the leader has learned since.
    /// </summary>
    public void Rejected(LogIndex rejected, LogPosition hint, RaftLog log)
    {
        bool old = rejected <= Match || (_replicates ? rejected >= Next : rejected.Next != Next);
        if (old) return;

        LogIndex candidate = log.LastNotAbove(hint.Term, LogIndex.Smaller(hint.Index, rejected.Previous));
        Next = LogIndex.Larger(Match, candidate).Next;
        _replicates = false;
        _probeSent = false;
        _inflight.Clear();
        _inflightBytes = 0;
    }
}
