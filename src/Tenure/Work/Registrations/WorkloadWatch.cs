namespace Tenure;

/// <summary>Starts a check beside a workload, for a folder that the workload must not know. Add it to the host's services.</summary>
internal delegate void WorkloadWatch(HostedElection hosted, CancellationToken stopping);
