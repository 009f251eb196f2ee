namespace Tenure;

/// <summary>Returns when a workload may begin, and stops the host if it throws. Its key in the container is the election's name.</summary>
internal delegate Task WorkloadGate(HostedElection hosted, CancellationToken stopping);
