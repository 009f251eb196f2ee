using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Confirms to a client that this member still leads. The round must have been confirmed in the term in which the client
/// sent its request. A round that another leader confirmed for this member proves nothing.
/// </summary>
internal sealed class LeadershipConfirmation(ClientLeadership question, RaftNode raft) : Confirmation
{
    private readonly Term _requestTerm = raft.Term;

    public override bool IsOver(MonotonicTime now) => question.Deadline <= now || question.IsCompleted;

    public override void Confirmed(MonotonicTime now) =>
        question.Succeed(raft.Role == Role.Leader && raft.Term == _requestTerm ? _requestTerm : null);

    public override void Failed(NodeFailure failure) => question.Fail(failure);
}
