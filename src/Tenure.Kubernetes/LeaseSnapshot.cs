using Tenure.Leases;

namespace Tenure.Kubernetes;

/// <summary>An election's Lease as a read or a watch has reported it.</summary>
/// <param name="Lease">Null if the Lease does not exist.</param>
internal sealed record LeaseSnapshot(LeaseObject? Lease, TimeSpan Remaining) : ILeaseSnapshot
{
    public LeaderInfo? Leader => Remaining > TimeSpan.Zero ? Lease?.Leader : null;

    /// <summary>Not the resourceVersion, because a new label or an intent is no renewal.</summary>
    public string? Version => Lease?.Record.ToString();

    public string? AcquireTime => Lease?.Record.AcquireTime;
}
