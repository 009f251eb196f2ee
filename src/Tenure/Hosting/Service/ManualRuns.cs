namespace Tenure;

/// <summary>If the container has this service, the host starts no workload, because a test runs the works itself.</summary>
internal sealed class ManualRuns;
