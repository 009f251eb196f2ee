namespace Tenure;

/// <summary>Campaigns as long as the host runs, and runs all works together during each leadership.</summary>
internal sealed class LeaderWorkload(IReadOnlyList<LeaderWork> works) : IWorkload
{
    public IReadOnlyList<LeaderWork> Works => works;

    public string Description => "a leader";

    public IEnumerable<string> StartupProblems(HostedElection hosted) =>
        Works.Select(work => work.Problem?.Invoke(hosted)).OfType<string>();

    public Task RunAsync(HostedElection hosted, CancellationToken stopping) => CampaignLoop.RunAsync(
        hosted, leadership => new LeadershipRun(hosted, leadership, Works, stopping).RunAsync(), stopping);
}
