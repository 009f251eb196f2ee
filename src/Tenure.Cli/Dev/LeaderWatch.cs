using Tenure.Cli.Clients;
using Tenure.Cli.LocalClusters;

namespace Tenure.Cli.Dev;

/// <summary>Polls the members of a local cluster for its leader, and reports each new leader.</summary>
internal static class LeaderWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMilliseconds(500);

    /// <param name="changed">Receives the new leader and its term.</param>
    public static async Task RunAsync(LocalCluster cluster, Action<LocalNode, ulong> changed, CancellationToken cancellationToken)
    {
        using var client = new ClusterClient(cluster.Endpoints, WaitTimeout);
        using var tick = new PeriodicTimer(Interval, TimeProvider.System);
        ulong last = 0;
        do
        {
            (LocalNode? leader, ulong term) = await FindAsync(cluster, client, cancellationToken);
            if (leader is null || term <= last) continue;
            last = term;
            changed(leader, term);
        }
        while (await tick.WaitForNextTickAsync(cancellationToken));
    }

    /// <summary>
    /// Returns the member that says that it leads in the highest term. Another member may not have noticed yet that it
    /// no longer leads.
    /// </summary>
    private static async Task<(LocalNode? Leader, ulong Term)> FindAsync(
        LocalCluster cluster, ClusterClient client, CancellationToken cancellationToken)
    {
        MemberResponse[] responses = await client.StatusAsync(
            cluster.Nodes.Select(node => node.ClientUrl), cancellationToken);
        return cluster.Nodes.Zip(responses)
            .Where(pair => pair.Second.Status is { } status && status.Leader == status.Header.MemberId)
            .Select(pair => ((LocalNode?)pair.First, pair.Second.Status!.RaftTerm))
            .DefaultIfEmpty()
            .MaxBy(pair => pair.RaftTerm);
    }
}
