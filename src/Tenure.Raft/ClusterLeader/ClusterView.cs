namespace Tenure.Raft.ClusterLeader;

/// <summary>What a member knows about its cluster at one moment.</summary>
/// <param name="Leads">The term in which this member leads the cluster; null if it does not lead.</param>
/// <param name="Published">The store's record of this member's candidate; null if there is none.</param>
/// <param name="Waiting">The other members that have a candidate.</param>
/// <param name="Connected">The other members to which this one is connected.</param>
internal sealed record ClusterView(
    Term? Leads, CandidateRecord? Published, IReadOnlyCollection<NodeId> Waiting, IReadOnlyCollection<NodeId> Connected);
