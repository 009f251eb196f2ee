using Tenure.Cli.Clients;
using Tenure.Cli.LocalClusters;
using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo;

/// <summary>
/// Polls every node for the cluster's leader, and records what changes. A node responds from its
/// own knowledge, even while it is cut off.
/// </summary>
internal sealed class ClusterMonitor(IReadOnlyList<LocalNode> nodes, Chronicle chronicle, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _stop = new();
    private Task[] _watching = [];
    private ulong _term;

    /// <summary>The highest term that a node has named.</summary>
    public ulong Term => Volatile.Read(ref _term);

    public void Start() => _watching = [.. nodes.Select(node => Task.Run(() => WatchAsync(node)))];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_watching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task WatchAsync(LocalNode node)
    {
        using var client = new ClusterClient([node.ClientUrl], WaitTimeout);
        using var tick = new PeriodicTimer(Interval, time);
        NodeSnapshot last = default;
        IReadOnlyDictionary<ulong, string> names = new Dictionary<ulong, string>();
        while (await tick.WaitForNextTickAsync(_stop.Token))
        {
            int? process = node.ProcessId;
            MemberResponse response = (await client.StatusAsync([node.ClientUrl], _stop.Token))[0];
            if (response.Status is not { } status || process != node.ProcessId) continue;
            if (names.Count == 0) names = await NamesAsync(client);
            string? leader = names.GetValueOrDefault(status.Leader);
            var seen = new NodeSnapshot(process, IsKnown(node.Name, leader, status.RaftTerm) ? leader : null, status.RaftTerm);
            InterlockedMax(seen.Term);
            foreach (DemoEvent happened in seen.Since(last, node.Name)) chronicle.Add(happened);
            last = seen;
        }
    }

    private async Task<IReadOnlyDictionary<ulong, string>> NamesAsync(ClusterClient client) =>
        (await client.Etcd.MemberListAsync(_stop.Token)).Members.ToDictionary(member => member.ID, member => member.Name);

    /// <summary>
    /// Whether a leader has itself reported that it leads. The monitor may poll a follower first. It reports that the
    /// follower follows only after the leader has reported that it leads.
    /// </summary>
    private bool IsKnown(string node, string? leader, ulong term) =>
        leader == node || chronicle.All.OfType<Elected>().Any(elected => elected.Node == leader && elected.Term == term);

    private void InterlockedMax(ulong term)
    {
        ulong known = Term;
        while (known < term && Interlocked.CompareExchange(ref _term, term, known) != known) known = Term;
    }
}
