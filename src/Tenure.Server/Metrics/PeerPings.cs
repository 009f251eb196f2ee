using System.Collections.Concurrent;
using Tenure.Node;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Server.Metrics;

/// <summary>Measures every few seconds, as etcd does, how long the other members take to respond to a small request.</summary>
internal sealed class PeerPings : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    private readonly ClusterNode _node;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<NodeId, Histogram> _roundTrips = [];
    private readonly Task _pinging;

    public PeerPings(ClusterNode node, TimeProvider time)
    {
        (_node, _time) = (node, time);
        _pinging = PingAsync();
    }

    public IEnumerable<KeyValuePair<NodeId, Histogram>> RoundTrips => _roundTrips;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _pinging.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task PingAsync()
    {
        using PeriodicTimer timer = new(Interval, _time);
        while (await timer.WaitForNextTickAsync(_stop.Token))
        {
            Member[] others = [.. _node.Members.Where(member => member.Id != _node.Status.Member)];
            foreach (NodeId gone in _roundTrips.Keys.Except(others.Select(member => member.Id))) _roundTrips.TryRemove(gone, out _);
            await Task.WhenAll(others.Select(PingAsync));
        }
    }

    private async Task PingAsync(Member member)
    {
        if (await Discovery.PingAsync(new Uri(member.PeerUrls[0]), _node.PeerStreams, _time, _stop.Token) is { } duration)
            _roundTrips.GetOrAdd(member.Id, _ => new Histogram(Histogram.Doubling(0.0001, 16))).Add(duration);
    }
}
