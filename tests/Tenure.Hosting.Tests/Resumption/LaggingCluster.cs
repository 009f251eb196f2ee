namespace Tenure.Hosting.Tests.Resumption;

/// <summary>Three members of <c>tenure serve</c>. Each of the two followers can fall behind, while it still responds.</summary>
internal sealed class LaggingCluster : IAsyncDisposable
{
    private readonly List<(ClusterMember Member, PortLease PeerPort, Wire Wire)> _followers = [];
    private readonly TenureCluster _cluster;
    private readonly ClusterMember _leader;

    private LaggingCluster(TenureCluster cluster, ClusterMember leader) => (_cluster, _leader) = (cluster, leader);

    public static async Task<LaggingCluster> StartAsync()
    {
        TenureCluster cluster = await TenureCluster.StartAsync(new(Members: 3, ElectionMs: 2000, InMemory: true));
        LaggingCluster lagging = new(cluster, await cluster.LeaderAsync());
        foreach (ClusterMember member in cluster.Members.Except([lagging._leader]))
        {
            await member.KillAsync();
            PortLease peerPort = PortLease.Take();
            lagging._followers.Add((member, peerPort, new Wire(peerPort.Number, new Uri(member.PeerUrl).Port)));
            await cluster.RestartAsync(member, "--listen-peer-urls", $"http://127.0.0.1:{peerPort.Number}");
            await cluster.UntilHealthyAsync();
        }

        return lagging;
    }

    public int ClientPortOf(int follower) => new Uri(_followers[follower].Member.ClientUrl).Port;

    /// <summary>Imports what the follower's link needs a minute for. Urgent frames have connections of their own, and pass.</summary>
    public async Task LagAsync(int follower)
    {
        _followers[follower].Wire.SlowDown();
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        for (int put = 0; put < 64; put++)
        {
            using HttpResponseMessage response = await http.PostAsJsonAsync(
                $"{_leader.ClientUrl}/v3/kv/put", new { key = "import"u8.ToArray(), value = new byte[64 << 10] });
            response.EnsureSuccessStatusCode();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        foreach ((_, PortLease peerPort, Wire wire) in _followers)
        {
            wire.Dispose();
            peerPort.Dispose();
        }
    }
}
