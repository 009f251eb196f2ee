namespace Tenure.Node.Leases;

/// <summary>When a leader stores the remaining time of leases, so that the next leader does not restart them (ADR 57).</summary>
/// <param name="Interval">After each interval, the leases that were not granted or renewed during it get a checkpoint.</param>
/// <param name="IsSupported">Whether all members can read checkpoints now.</param>
internal sealed record CheckpointPolicy(TimeSpan Interval, Func<bool> IsSupported);
