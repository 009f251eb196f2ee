namespace Tenure;

/// <summary>A host that leads an election, or waits to lead it.</summary>
/// <param name="CandidateId">The candidate's name, as in <see cref="LeaderInfo.CandidateId"/>.</param>
/// <param name="IsLeader">Whether it led when it responded.</param>
/// <param name="Version">The informational version of its program.</param>
/// <param name="TenureVersion">The version of Tenure in that program.</param>
public sealed record CandidateInfo(string CandidateId, bool IsLeader, string Version, string TenureVersion);
