using Tenure.Raft;

namespace Tenure.Node;

/// <summary>The state of a node after its last batch of events.</summary>
internal sealed record NodeStatus(
    ulong ClusterId,
    NodeId Member,
    Role Role,
    Term Term,
    NodeId Leader,
    LogIndex Commit,
    LogIndex Applied,
    long LogBytes)
{
    public MemberCondition Condition { get; init; }

    /// <summary>Whether clients must use another member, because this one has stopped or the cluster continues without it.</summary>
    public bool IsUnavailable { get; init; }

    public bool ServesData => !IsUnavailable && !Condition.HasFlag(MemberCondition.DataDiffers);
}
