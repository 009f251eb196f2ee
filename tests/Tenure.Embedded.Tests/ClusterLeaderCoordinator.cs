using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Contract;
using Tenure.Node;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Embedded.Tests;

/// <summary>
/// A cluster of three for each election, all in this process. A candidate is a member with its node, and the members that nobody asked for
/// run too: they vote, and do not stand.
/// </summary>
internal sealed class ClusterLeaderCoordinator(Action<EmbeddedOptions> configure) : ICoordinator
{
    private readonly Dictionary<string, Cluster> _clusters = [];

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time) =>
        new(
            new ElectionContext(election, options, ElectionRuntime.Of(time), NullLogger.Instance),
            Of(election).Nodes[options.CandidateId.Split('@')[0]].ClusterLeaderCandidate(election, options, isOwned: true));

    public async Task DeposeAsync(string election)
    {
        foreach (EmbeddedNode node in Of(election).Nodes.Values)
        {
            RunningNode running = await node.RunningAsync();
            if (running.Node.Status.Role != Role.Leader) continue;
            await running.Node.MoveLeaderAsync(running.Node.Connected.First(), CancellationToken.None);
            return; // Whoever leads now hands over to the candidate that stands.
        }
    }

    public async Task<int?> CountCandidatesAsync(string election)
    {
        RunningNode running = await Of(election).Nodes["b"].RunningAsync();
        // Confirmed by a quorum: what this member has applied so far may be behind what was released elsewhere.
        StoreRoot root = await Eventually.HasAsync(
            "a confirmed read", async cancellationToken => await ReadAsync(running, cancellationToken));
        return CandidateRecords.In(root, running.Node).Count();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Cluster cluster in _clusters.Values) await cluster.DisposeAsync();
    }

    /// <summary>Null where nobody leads at the moment.</summary>
    private static async Task<StoreRoot?> ReadAsync(RunningNode running, CancellationToken cancellationToken)
    {
        try
        {
            return await running.Node.ReadAsync(cancellationToken);
        }
        catch (NodeException)
        {
            return null;
        }
    }

    private Cluster Of(string election)
    {
        lock (_clusters)
        {
            if (!_clusters.TryGetValue(election, out Cluster? cluster)) _clusters.Add(election, cluster = new Cluster(configure));
            return cluster;
        }
    }

    private sealed class Cluster : IAsyncDisposable
    {
        private readonly NodeSet _set = new();

        public Cluster(Action<EmbeddedOptions> configure)
        {
            Nodes = NodeSet.Names.ToDictionary(name => name, name => new EmbeddedNode(_set.OptionsOf(name, configure)));
            foreach (EmbeddedNode node in Nodes.Values) _ = node.StartAsync();
        }

        public IReadOnlyDictionary<string, EmbeddedNode> Nodes { get; }

        public async ValueTask DisposeAsync()
        {
            await Task.WhenAll(Nodes.Values.Select(node => node.DisposeAsync().AsTask()));
            _set.Dispose();
        }
    }
}
