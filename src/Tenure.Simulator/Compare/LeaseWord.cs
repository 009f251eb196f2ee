using Tenure.Protocols;

namespace Tenure.Simulator.Compare;

/// <summary>The messages between candidates and coordinators.</summary>
/// <param name="Candidate">The candidate that sends or receives the message.</param>
/// <param name="Campaign">The number of the candidate's campaign. It is unique, even after a restart.</param>
internal abstract record LeaseWord(int Candidate, long Campaign);

/// <summary>A request, with the time of its sending by the candidate's own clock.</summary>
internal abstract record LeaseRequest(int Candidate, long Campaign, MonotonicTime Sent) : LeaseWord(Candidate, Campaign);

internal sealed record GrantRequest(int Candidate, long Campaign, MonotonicTime Sent) : LeaseRequest(Candidate, Campaign, Sent);

internal sealed record RenewLease(int Candidate, long Campaign, MonotonicTime Sent) : LeaseRequest(Candidate, Campaign, Sent);

internal sealed record ReleaseLease(int Candidate, long Campaign) : LeaseWord(Candidate, Campaign);

/// <param name="IsAlive">Whether the lease was renewed for its full time. If not, it no longer exists.</param>
internal sealed record LeaseResult(LeaseRequest Request, bool IsAlive) : LeaseWord(Request.Candidate, Request.Campaign);

/// <summary>The coordinator does not lead its cluster.</summary>
/// <param name="Leader">The number of the coordinator that leads; negative if it is not known.</param>
internal sealed record Redirect(LeaseRequest Request, int Leader) : LeaseWord(Request.Candidate, Request.Campaign);

/// <summary>Notifies every candidate of who is first now.</summary>
internal sealed record FirstIs(int Candidate, long Campaign, LeaseEntry First) : LeaseWord(Candidate, Campaign);
