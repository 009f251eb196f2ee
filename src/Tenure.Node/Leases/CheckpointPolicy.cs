namespace Tenure.Node.Leases;

/// <summary>When a leader stores the remaining time of leases, so that the next leader does not restart them (ADR 57).</summary>
/// <param name="Interval">How long a lease goes without a renewal or a checkpoint before it gets a checkpoint.</param>
/// <param name="IsSupported">Whether all members can read checkpoints now.</param>
internal sealed record CheckpointPolicy(TimeSpan Interval, Func<bool> IsSupported);
