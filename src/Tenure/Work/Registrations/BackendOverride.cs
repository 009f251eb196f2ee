namespace Tenure;

/// <summary>If the container has this service, all its elections use this backend, whichever one they name.</summary>
/// <param name="Connect">Connects a candidate.</param>
/// <param name="Time">The clock of the leases.</param>
/// <param name="LiftTokens">Makes the later tokens of an election higher than a number.</param>
internal sealed record BackendOverride(BackendFactory Connect, TimeProvider Time, Action<string, long> LiftTokens);
