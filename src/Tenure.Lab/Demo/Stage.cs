using Tenure.Cli.Clients;
using Tenure.Cli.LocalClusters;
using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Workers;

namespace Tenure.Lab.Demo;

/// <summary>What the scenes work with: the nodes, the workers, the two directories, and the chronicle of events.</summary>
internal sealed class Stage
{
    // Every event comes far sooner than this, even on a busy machine. After this time the event is missing.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly string _scene;
    private readonly CancellationToken _cancel;
    private readonly ClusterMonitor _monitor;

    public Stage(
        string scene,
        LocalCluster cluster,
        IReadOnlyList<WorkerProcess> workers,
        ClusterMonitor monitor,
        Chronicle chronicle,
        CancellationToken cancellationToken)
    {
        (_scene, Cluster, Workers, _monitor, Chronicle, _cancel) = (scene, cluster, workers, monitor, chronicle, cancellationToken);
    }

    public LocalCluster Cluster { get; }

    public IReadOnlyList<WorkerProcess> Workers { get; }

    public Chronicle Chronicle { get; }

    public CancellationToken Cancel => _cancel;

    /// <summary>The highest term so far.</summary>
    public ulong Term => _monitor.Term;

    public WorkerProcess Worker(string name) => Workers.Single(worker => worker.Name == name);

    public LocalNode Node(string name) => Cluster.Nodes.Single(node => node.Name == name);

    /// <summary>
    /// Waits for an event at or behind a position. If the event does not come in time, the check of that name fails.
    /// </summary>
    /// <param name="timeout">For an event that may take longer than most.</param>
    public Task<T> SeeAsync<T>(int from, Func<T, bool> isMeant, string what, TimeSpan? timeout = null)
        where T : DemoEvent => Chronicle.WaitAsync(from, isMeant, what, timeout ?? WaitTimeout, _cancel);

    /// <summary>
    /// Returns the next record of any worker that is acknowledged from now on. The worker that wrote it is the leader.
    /// </summary>
    public Task<Acknowledged> SeeWritingAsync(bool fenced = true) =>
        SeeAsync<Acknowledged>(Chronicle.Position, record => record.Fenced == fenced, "a worker leads and writes");

    /// <summary>Returns the node that leads the cluster, as soon as a node leads in the newest term.</summary>
    public async Task<LocalNode> SeeLeadingNodeAsync()
    {
        while (true)
        {
            ulong term = Term;
            Elected leader = await SeeAsync<Elected>(from: 0, elected => elected.Term >= term, "a node leads the cluster");
            if (leader.Term >= Term) return Node(leader.Node);
        }
    }

    public void Act(DemoAction action, string target, string note = "") => Chronicle.Add(new Acted(action, target, note));

    public void Check(string check, bool held, string detail) => Chronicle.Add(new Checked(_scene, check, held, detail));

    /// <summary>Records the result of an audit, which is null if it has found no fault.</summary>
    public void Hold(string check, string? fault, string detail) => Check(check, fault is null, fault ?? detail);

    /// <summary>Connects to some of the nodes with the client that an operator's commands use.</summary>
    public static ClusterClient Connect(IEnumerable<LocalNode> nodes, TimeSpan timeout) =>
        new(nodes.Select(node => node.ClientUrl), timeout);
}
