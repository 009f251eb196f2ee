namespace Tenure;

/// <summary>Connects a candidate with these options to an election at one service.</summary>
internal delegate IElectionBackend BackendFactory(string election, LeaderElectionOptions options);
