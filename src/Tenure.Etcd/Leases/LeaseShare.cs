using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Protocols;

namespace Tenure.Etcd;

/// <summary>One candidate's share of an <see cref="EtcdLease"/>.</summary>
/// <param name="lease">The lease.</param>
/// <param name="election">The election's name.</param>
/// <param name="number">Different for each candidate that ever used the lease. So a late request of one campaign cannot
/// touch another's key.</param>
/// <param name="joined">When the candidate joined the lease.</param>
internal sealed class LeaseShare(EtcdLease lease, string election, long number, MonotonicTime joined)
{
    public long LeaseId => lease.Id;

    /// <summary>The candidate's key in the election.</summary>
    public ByteString Key { get; } = CandidateKey.Create(election, lease.Id, number);

    /// <summary>Whether the key may exist. This is set before the key is written.</summary>
    public bool HasCampaigned { get; set; }

    /// <summary>When the candidate last requested the lease. The lease's lock protects it.</summary>
    public MonotonicTime Kept { get; set; } = joined;

    /// <inheritdoc cref="EtcdLease.WasMissing"/>
    public bool WasKeyMissing => lease.WasMissing(Key);

    /// <inheritdoc cref="EtcdLease.KeepAsync"/>
    public Task<LeaseGrant> KeepAsync(CancellationToken cancellationToken) => lease.KeepAsync(this, cancellationToken);

    /// <inheritdoc cref="EtcdLease.LeaveAsync"/>
    public Task LeaveAsync(CancellationToken cancellationToken) => lease.LeaveAsync(this, cancellationToken);

    /// <inheritdoc cref="EtcdLease.Gone"/>
    public void Gone() => lease.Gone();

    /// <summary>Whether the lease is a <see cref="DebugLease"/>, which must be renewed as often as a usual one.</summary>
    public bool IsDebugged { get; set; }

    /// <summary>Adds the missing permission to etcd's refusal of a request for <see cref="Key"/>.</summary>
    public LeaderElectionException PermissionDenied(EtcdException refusal) => new(
        $"{refusal.Message}: a role of the user needs the permission readwrite on the prefix '{election}/'",
        isTransient: false,
        refusal);
}
