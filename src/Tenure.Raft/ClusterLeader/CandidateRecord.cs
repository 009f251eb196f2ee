namespace Tenure.Raft.ClusterLeader;

/// <summary>
/// What a member publishes about its own candidate, in the cluster's store. The record does not decide
/// who leads. Observers read it. A leader without a candidate uses it to find a member to which it can hand over.
/// </summary>
/// <param name="Election">The election's name.</param>
/// <param name="Candidate">The candidate's name.</param>
/// <param name="Leads">The term in which the candidate leads; zero while it waits.</param>
internal sealed record CandidateRecord(string Election, string Candidate, Term Leads);
