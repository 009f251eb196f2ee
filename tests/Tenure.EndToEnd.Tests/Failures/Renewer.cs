using System.Collections.Concurrent;
using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Failures;

/// <summary>Renews a lease through every member, whatever happens to the cluster.</summary>
internal sealed class Renewer : IAsyncDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<string, bool> _responded = [];
    private readonly Task[] _renewing;
    private volatile bool _wasLost;

    public Renewer(EtcdCompatibleCluster cluster, long lease) =>
        _renewing = [.. cluster.Members.Select(member => Task.Run(() => RenewAsync(member, lease)))];

    /// <summary>Waits until each member has confirmed another renewal.</summary>
    public async Task KeepsTheLeaseAsync()
    {
        _responded.Clear();
        await Eventually.IsTrueAsync("each member responds to a renewal", () => _responded.Count == _renewing.Length);
        _wasLost.ShouldBeFalse("a member said that the lease does not exist");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_renewing);
    }

    private async Task RenewAsync(ClusterMember member, long lease)
    {
        using PeriodicTimer pace = new(Pace);
        byte[] renewal = new LeaseKeepAliveRequest { ID = lease }.ToByteArray();
        while (!_stop.IsCancellationRequested && await pace.WaitForNextTickAsync())
        {
            try
            {
                GrpcResponse response = await member.Grpc.CallAsync(EtcdMethods.LeaseKeepAlive, renewal, _stop.Token);
                if (!response.IsOk) continue;
                if (LeaseKeepAliveResponse.Parser.ParseFrom(response.Message).TTL <= 0) _wasLost = true;
                _responded[member.Name] = true;
            }
            catch (Exception exception) when (Eventually.IsNoResponse(exception))
            {
                // The member is down.
            }
        }
    }
}
