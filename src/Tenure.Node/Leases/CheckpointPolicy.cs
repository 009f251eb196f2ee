using Tenure.Raft;

namespace Tenure.Node.Leases;

/// <summary>When a leader stores the remaining time of leases, so that the next leader does not restart them (ADR 57).</summary>
/// <param name="Interval">After each interval, the leases that were not granted or renewed during it get a checkpoint.</param>
/// <param name="FindOlderMember">Returns a member that may be unable to read checkpoints, or null.</param>
internal sealed record CheckpointPolicy(TimeSpan Interval, Func<NodeId?> FindOlderMember);
