namespace Tenure;

/// <summary>If the container has this service, all its elections are in memory, whatever coordination service they name.</summary>
internal sealed record InMemoryOverride(InMemoryElections Elections);
