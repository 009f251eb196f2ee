namespace Tenure;

/// <summary>Connects a candidate to an election at one service.</summary>
internal delegate IElectionBackend BackendFactory(ElectionContext context);
