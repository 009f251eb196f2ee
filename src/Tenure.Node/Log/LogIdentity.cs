using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>
/// The cluster and the member that a log belongs to. Every segment begins with it. So a node refuses the directory of
/// another cluster or member, and does not vote in the wrong cluster.
/// </summary>
internal readonly record struct LogIdentity(ulong ClusterId, NodeId Member)
{
    /// <exception cref="NodeStartException">The directory belongs to another member or cluster.</exception>
    public void MustBe(LogIdentity expected)
    {
        if (ClusterId != expected.ClusterId)
            throw new NodeStartException(
                $"the data directory belongs to cluster {ClusterId:x}, but the flags name cluster {expected.ClusterId:x}");
        if (Member != expected.Member)
            throw new NodeStartException($"the data directory belongs to member {Member}, but the flags name member {expected.Member}");
    }
}
