using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Snapshots;

/// <summary>Everything that a member has applied, up to one entry of the log.</summary>
/// <param name="Last">The last entry that the snapshot contains.</param>
/// <param name="Members">The members of the cluster, in the format of the member table.</param>
/// <param name="Store">The keys and leases.</param>
internal sealed record NodeSnapshot(LogPosition Last, ReadOnlyMemory<byte> Members, StoreRoot Store);
