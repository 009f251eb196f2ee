namespace Tenure.AspNetCore;

/// <summary>Tells the health check that this replica has given a request up, although it knows the leader or owner.</summary>
internal sealed class ForwardingMonitor(ElectionHealth health) : IWorkloadMonitor
{
    /// <summary>A load balancer may send no further request that could clear the problem.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    public IEnumerable<string> ProblemKinds => [ElectionProblem.ForwardingFailing];

    /// <summary>Reports nothing, because the election's own problems include this one.</summary>
    public WorkloadStatus GetStatus() => new([]);

    public void Failed(Uri? address, string reason) => health.Problems.Raise(
        new(ElectionProblem.ForwardingFailing, $"a request was not forwarded to {address}: {reason}"), Lifetime);

    public void Succeeded() => health.Problems.Clear(ElectionProblem.ForwardingFailing);
}
