using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Contract;
using Tenure.Store;

namespace Tenure.Embedded.Tests;

/// <summary>
/// A cluster of three in this process, with elections on its store. Each candidate has a connection and a lease of its
/// own on its member.
/// </summary>
internal sealed class StoreCoordinator : ICoordinator
{
    private readonly NodeSet _set = new();
    private readonly Dictionary<string, EmbeddedNode> _nodes;

    public StoreCoordinator()
    {
        _nodes = NodeSet.Names.ToDictionary(
            name => name,
            name => new EmbeddedNode(_set.OptionsOf(name, options => options.Elections = EmbeddedElections.OnStore)));
    }

    public Task StartAsync() => Task.WhenAll(_nodes.Values.Select(node => node.StartAsync()));

    public EmbeddedNode NodeOf(string name) => _nodes[name];

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time)
    {
        ElectionRuntime runtime = ElectionRuntime.Of(time);
        return LeaderElection.Connect(new(election, options, runtime, NullLogger.Instance), Connect);

        IElectionBackend Connect(ElectionContext context)
        {
            EtcdCluster connections = _nodes[options.CandidateId.Split('@')[0].Split(' ')[^1]].ConnectToStore(runtime);
            return connections.Candidate(context.Name, context.Options, owned: connections);
        }
    }

    public async Task DeposeAsync(string election)
    {
        IReadOnlyList<KeyValue> keys = await KeysAsync(election);
        await (await _nodes["c"].RunningAsync()).Node.ProposeAsync(
            new DeleteRangeCommand(KeyRange.Single(keys.MinBy(key => key.CreateRevision.Value)!.Key)), CancellationToken.None);
    }

    public async Task<int?> CountCandidatesAsync(string election) => (await KeysAsync(election)).Count;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Values.Select(node => node.DisposeAsync().AsTask()));
        _set.Dispose();
    }

    private async Task<IReadOnlyList<KeyValue>> KeysAsync(string election)
    {
        StoreRoot root = await (await _nodes["c"].RunningAsync()).Node.ReadAsync(CancellationToken.None);
        RangeQuery query = new(KeyRange.Prefix(new Bytes(System.Text.Encoding.UTF8.GetBytes(election + "/"))));
        return ((RangeResult)root.Range(query)).KeyValues;
    }
}
