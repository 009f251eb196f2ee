namespace Tenure;

/// <summary>How an embedded cluster decides its elections.</summary>
public enum EmbeddedElections
{
    /// <summary>
    /// The cluster's leader is also the election's leader, and Raft's term makes the fencing token rise. This has the fastest
    /// failover, but a cluster can hold only one election.
    /// </summary>
    ClusterLeader,

    /// <summary>
    /// Elections are keys with leases in the cluster's store, as on a server. A cluster can hold any number of them.
    /// The fencing token is the create revision of the winner's key.
    /// </summary>
    OnStore,
}
