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
    long LogBytes);
