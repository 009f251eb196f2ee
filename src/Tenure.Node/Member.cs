using Tenure.Raft;

namespace Tenure.Node;

/// <summary>One member of the cluster.</summary>
/// <param name="Name">The name from its operator; empty until the member has published it.</param>
/// <param name="PeerUrls">The URLs where the other members reach it.</param>
/// <param name="ClientUrls">The URLs where clients reach it; empty until the member has published them.</param>
/// <param name="IsLearner">Whether it has no vote.</param>
internal sealed record Member(
    NodeId Id, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls, bool IsLearner = false)
{
    /// <summary>Whether the member has ever run. Every member publishes its client URLs when it starts.</summary>
    public bool HasRun => ClientUrls.Count > 0;
}
