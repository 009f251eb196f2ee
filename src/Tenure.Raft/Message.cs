namespace Tenure.Raft;

/// <summary>
/// The messages between nodes. A message may be lost, delayed, repeated or reordered, and the log stays correct.
/// </summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The sender's term. In the two pre-vote messages it has another meaning, which is described there.</param>
internal abstract record Message(NodeId From, NodeId To, Term Term);

/// <summary>
/// "Would you vote for me?" (Ongaro's dissertation, §9.6). <paramref name="Term"/> is the term in which the sender would
/// campaign. Neither side changes its own term.
/// </summary>
/// <param name="Last">The position of the last entry in the sender's log.</param>
internal sealed record PreVoteRequest(NodeId From, NodeId To, Term Term, LogPosition Last) : Message(From, To, Term);

/// <summary>
/// The response to <see cref="PreVoteRequest"/>. If the vote is granted, <paramref name="Term"/> repeats the request's term. If
/// it is refused, it is the responder's own term, so that a pre-candidate that lags learns the newer term.
/// </summary>
internal sealed record PreVoteResponse(NodeId From, NodeId To, Term Term, bool Granted) : Message(From, To, Term);

/// <summary>RequestVote (§5.2).</summary>
/// <param name="Last">The position of the last entry in the candidate's log (§5.4.1).</param>
/// <param name="LeaderAgreed">True if the present leader requested this election (TimeoutNow, dissertation §3.10).
/// Voters then vote although they are still in contact with a leader.</param>
internal sealed record VoteRequest(NodeId From, NodeId To, Term Term, LogPosition Last, bool LeaderAgreed) : Message(From, To, Term);

internal sealed record VoteResponse(NodeId From, NodeId To, Term Term, bool Granted) : Message(From, To, Term);

/// <summary>AppendEntries (§5.3). Without entries it is a heartbeat.</summary>
/// <param name="Previous">The position of the entry before <paramref name="Entries"/>, for the consistency check.</param>
/// <param name="Commit">The leader's commit index.</param>
/// <param name="Round">The number of the heartbeat round. It rises during a leader's term, and the response repeats it.
/// If a quorum acknowledges a round, the leader still led when the round began. ReadIndex and CheckQuorum both use
/// this.</param>
internal sealed record AppendRequest(NodeId From, NodeId To, Term Term, LogPosition Previous, Entry[] Entries, LogIndex Commit, ulong Round)
    : Message(From, To, Term);

/// <summary>The follower's log matches the leader's up to and including <paramref name="Match"/>.</summary>
internal sealed record AppendAccepted(NodeId From, NodeId To, Term Term, LogIndex Match, ulong Round) : Message(From, To, Term);

/// <summary>
/// The consistency check failed at <paramref name="Rejected"/>. <paramref name="Hint"/> is the last entry of the
/// follower's log that may still match, so that the leader skips a whole term at once (§5.3, the conflict back-off).
/// </summary>
internal sealed record AppendRejected(NodeId From, NodeId To, Term Term, LogIndex Rejected, LogPosition Hint, ulong Round)
    : Message(From, To, Term);

/// <summary>
/// InstallSnapshot (§7), for a follower that needs an entry that the leader has removed from its log. For the protocol,
/// this is a single message. The sender's driver streams the content beside it, and the receiver's driver passes the
/// message in when the whole snapshot is durable. The leader repeats the message until it is acknowledged, and a driver
/// that is still streaming to this follower drops the repetition. The response is <see cref="AppendAccepted"/>, because
/// the follower then has the log up to the snapshot's last position.
/// </summary>
/// <param name="Snapshot">The sender's newest durable snapshot.</param>
/// <param name="Round">As in <see cref="AppendRequest"/>.</param>
internal sealed record InstallSnapshot(NodeId From, NodeId To, Term Term, LogBase Snapshot, ulong Round) : Message(From, To, Term);

/// <summary>
/// A heartbeat that may overtake entries, for a follower whose <see cref="AppendRequest"/>s wait in a queue (ADR 73). It
/// checks nothing, so it cannot make the leader send entries again that are still on their way.
/// </summary>
/// <param name="Match">An entry of the leader's log that the follower has acknowledged.</param>
/// <param name="Commit">The leader's commit index.</param>
/// <param name="Round">As in <see cref="AppendRequest"/>.</param>
internal sealed record Heartbeat(NodeId From, NodeId To, Term Term, LogPosition Match, LogIndex Commit, ulong Round)
    : Message(From, To, Term);

/// <summary>Acknowledges a round, and says nothing about the follower's log.</summary>
internal sealed record HeartbeatResponse(NodeId From, NodeId To, Term Term, ulong Round) : Message(From, To, Term);

/// <summary>A follower forwards a linearizable read to its leader (dissertation §6.4).</summary>
internal sealed record ReadIndexRequest(NodeId From, NodeId To, Term Term, ReadId Read) : Message(From, To, Term);

/// <summary>The read may be served as soon as the follower has applied <paramref name="Index"/>.</summary>
internal sealed record ReadIndexResponse(NodeId From, NodeId To, Term Term, ReadId Read, LogIndex Index) : Message(From, To, Term);

/// <summary>The leader instructs its successor to campaign at once (dissertation §3.10).</summary>
internal sealed record TimeoutNow(NodeId From, NodeId To, Term Term) : Message(From, To, Term);
