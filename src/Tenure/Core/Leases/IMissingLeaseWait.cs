namespace Tenure.Leases;

/// <summary>A store that can lose its data, so that a missing lease may still have a holder.</summary>
internal interface IMissingLeaseWait
{
    /// <summary>Whether a campaign waits for one lease duration if the lease is missing. Change it only before the first.</summary>
    bool WaitsIfMissing { get; set; }
}
