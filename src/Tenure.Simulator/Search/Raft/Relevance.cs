using Tenure.Raft;

namespace Tenure.Simulator.Search.Raft;

/// <summary>
/// Decides which messages can still change anything. The others are removed, because states that differ only in such
/// messages have the same future. This relies on two facts. A member never goes back from a durable term to a lower
/// one. And no member becomes the candidate or leader of a term that it already knew durably.
/// </summary>
internal sealed class Relevance(SnapshotTable snapshots, RaftBounds bounds)
{
    private readonly Numbering<VoteState, VoteState> _voteStates = new();
    private readonly List<int> _voteStateOf = [];

    /// <summary>Returns a number for everything that the responses below depend on.</summary>
    public int VoteStateOf(int snapshot)
    {
        while (_voteStateOf.Count <= snapshot)
        {
            MemberSnapshot member = snapshots[_voteStateOf.Count];
            var voteState = new VoteState(member.Saved.Term, member.Node.Term, member.Node.Role, member.Saved.Vote);
            _voteStateOf.Add(_voteStates.NumberOf(voteState, voteState));
        }

        return _voteStateOf[snapshot];
    }

    public bool MayMatter(Message message, MemberSnapshot sender, MemberSnapshot receiver) => message switch
    {
        VoteResponse or AppendAccepted or AppendRejected when bounds.KeepsLateResponses => true,
        VoteResponse => AwaitsVotes(receiver, message.Term),
        AppendAccepted or AppendRejected => AwaitsAcknowledgements(receiver, message.Term),
        VoteRequest or AppendRequest when message.Term < receiver.Saved.Term => MayLearn(sender),
        VoteRequest when HasVotedForAnother(receiver, message) => MayLearn(sender),
        _ => true,
    };

    /// <summary>
    /// Whether a request to append, which changes nothing now, will never change anything. This is so if its entries
    /// and its commit index are on the receiver's disk, and there can be no later term in which the old request would
    /// get a response.
    /// </summary>
    public bool IsKnownForGood(Message message, MemberSnapshot receiver)
    {
        if (message is not AppendRequest request || request.Term.Value != (ulong)bounds.Terms || receiver.Saved.Term != request.Term)
            return false;

        var last = new LogIndex(request.Previous.Index.Value + (ulong)request.Entries.Length);
        LogPosition position = request.Entries.Length > 0 ? request.Entries[^1].Position : request.Previous;
        return LogIndex.Smaller(request.Commit, last) <= receiver.Saved.Commit
            && (last == LogIndex.Zero
                || ((int)last.Value <= receiver.DurableLog.Count && receiver.DurableLog[(int)last.Value - 1].Position == position));
    }

    private static bool AwaitsVotes(MemberSnapshot member, Term term) =>
        term > member.Saved.Term || (member.Node.Term == term && member.Node.Role == Role.Candidate);

    private static bool AwaitsAcknowledgements(MemberSnapshot member, Term term) =>
        term > member.Saved.Term || (member.Node.Term == term && member.Node.Role is Role.Candidate or Role.Leader);

    private static bool HasVotedForAnother(MemberSnapshot voter, Message request) =>
        request.Term == voter.Saved.Term && voter.Saved.Vote != NodeId.None && voter.Saved.Vote != request.From;

    /// <summary>
    /// Whether a response that only contains a higher term can still teach it to the receiver, or matter to a leader or
    /// candidate of that term.
    /// </summary>
    private bool MayLearn(MemberSnapshot requester) =>
        requester.Saved.Term.Value < (ulong)bounds.Terms || requester.Node.Role is Role.Candidate or Role.Leader;

    private readonly record struct VoteState(Term Saved, Term Term, Role Role, NodeId Vote);
}
