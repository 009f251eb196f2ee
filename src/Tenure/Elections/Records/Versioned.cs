namespace Tenure;

/// <summary>The parsed content of a record, and its version. The version is null if the record does not exist.</summary>
internal sealed record Versioned<T>(T State, string? Version);
