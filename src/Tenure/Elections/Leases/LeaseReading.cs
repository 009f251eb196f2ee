namespace Tenure.Leases;

/// <summary>What one read shows of a lease, on any backend.</summary>
/// <param name="Holder">Null if the lease is free or has expired.</param>
/// <param name="Remaining">Null if the store does not say.</param>
/// <param name="Version">Changes with each renewal; null if the store itself ends a lease that is not renewed.</param>
internal sealed record LeaseReading(LeaderInfo? Holder, TimeSpan? Remaining = null, string? Version = null)
{
    /// <inheritdoc cref="ILeaseSnapshot.LeaseId"/>
    public Guid? LeaseId { get; init; }

    /// <inheritdoc cref="ILeaseSnapshot.WasHeld"/>
    public bool WasHeld { get; init; }

    public static async Task<LeaseReading> ReadAsync(IElectionBackend backend, CancellationToken cancellationToken) =>
        backend.Capabilities.ReadLeaseAsync is { } read
            ? await read(cancellationToken)
            : new LeaseReading(await backend.GetLeaderAsync(cancellationToken));
}
