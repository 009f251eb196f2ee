namespace Tenure.Raft.ClusterLeader;

/// <summary>A task that a <see cref="CandidateSeat"/> gives to its driver. These are all kinds.</summary>
internal abstract record CandidateTask;

/// <summary>
/// Write this record into the store, or delete the present record if this one is null. Report a deletion with
/// <see cref="CandidateSeat.Deleted"/>.
/// </summary>
internal sealed record Notify(CandidateRecord? Record) : CandidateTask;

/// <summary>Hand the cluster's leadership to one of these members. If the list is empty, poll the seat again soon.</summary>
/// <remarks>It holds only in its term, because a leadership may begin in a later one.</remarks>
internal sealed record HandOver(IReadOnlyList<NodeId> Successors, Term Term) : CandidateTask;
