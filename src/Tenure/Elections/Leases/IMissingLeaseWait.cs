namespace Tenure.Leases;

/// <summary>A store that can lose its data, so that a missing lease may still have a holder.</summary>
internal interface IMissingLeaseWait
{
    /// <summary>Whether a campaign waits for one lease duration if the lease is missing. Change it only before the first.</summary>
    bool WaitsIfMissing { get; set; }

    /// <summary>Whether the last read has found the lease missing or older than before, so that a campaign would wait.</summary>
    bool HasFoundLoss { get; }

    /// <summary>Counts the wait for that loss from an earlier timestamp, and returns what is left. A later loss has its own.</summary>
    /// <param name="since">The caller knows that nobody has begun work under a lease since then.</param>
    TimeSpan CountLossFrom(long since);
}
