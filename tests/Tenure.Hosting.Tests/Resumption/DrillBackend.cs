using Tenure.Objects.Tests;
using Tenure.Redis.Tests;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>The servers of one backend, with their makers' timeouts. A SQL backend has none beside the work's database.</summary>
internal sealed class DrillBackend : IAsyncDisposable
{
    private static readonly ClusterOptions Three = new(Members: 3, InMemory: true);

    private readonly Stack<Func<ValueTask>> _stops = [];
    private RedisServer? _redis;
    private ApiServer? _apiServer;

    public int[]? Ports { get; private set; }

    /// <summary>Sends a signal to the leading one of three servers.</summary>
    public Func<Signal, Task> SignalLeaderAsync { get; private set; } = _ => throw new NotSupportedException();

    public static async Task<DrillBackend> StartAsync(DrillRow row)
    {
        DrillBackend backend = new();
        try
        {
            backend.Ports = await backend.ServeAsync(row);
            return backend;
        }
        catch
        {
            await backend.DisposeAsync();
            throw;
        }
    }

    public async Task LoseKeysAsync() => (await _redis!.CliAsync("flushdb")).Trim().ShouldBe("OK");

    /// <summary>Returns a file that leads to the API server through this port; null for another backend.</summary>
    public string? WriteKubeConfig(int port) => _apiServer?.WriteKubeConfig(
        $"token: {ApiServer.Admin}",
        $"server: 'https://127.0.0.1:{port}', certificate-authority-data: {_apiServer.Certificates.AuthorityData}");

    public async ValueTask DisposeAsync()
    {
        while (_stops.TryPop(out Func<ValueTask>? stop)) await stop();
    }

    private async Task<int[]?> ServeAsync(DrillRow row) => row.Backend switch
    {
        Backend.Redis => [(_redis = Own(await RedisServer.StartAsync())).Port],
        Backend.Serve => Use(await TenureCluster.StartAsync(row.HitsServer ? Three : new(InMemory: true))),
        Backend.Etcd => Use(await RealEtcdCluster.StartAsync(EtcdRelease.Unpacked, Three)),
        Backend.ZooKeeper => Use(await ZooKeeperServers.StartAsync(3, settings: ["tickTime=2000", "initLimit=10", "syncLimit=5"])),
        Backend.Consul => Use(await ConsulServer.StartThreeAsync()),
        Backend.Kubernetes => await StartKubernetesAsync(),
        Backend.S3 => await StartAsync(new Minio()),
        Backend.AzureBlobs => await StartAsync(new Azurite()),
        _ => null,
    };

    private int[] Use(EtcdCompatibleCluster cluster)
    {
        SignalLeaderAsync = async signal => (await cluster.LeaderAsync()).Process.Send(signal);
        return [.. Own(cluster).Members.Select(member => new Uri(member.ClientUrl).Port)];
    }

    private int[] Use(ZooKeeperServers ensemble)
    {
        SignalLeaderAsync = async signal => (await FindAsync(ensemble.All, LeadsAsync)).Process.Send(signal);
        return [.. Own(ensemble).All.Select(server => server.Port)];

        static async Task<bool> LeadsAsync(ZooKeeperServer server) =>
            (await server.AskAsync("srvr", CancellationToken.None))?.Contains("Mode: leader", StringComparison.Ordinal) == true;
    }

    private int[] Use(ConsulServer[] servers)
    {
        SignalLeaderAsync = async signal => (await FindAsync(servers, server => server.LeadsAsync())).Send(signal);
        return [.. servers.Select(server => Own(server).Port)];
    }

    private static Task<T> FindAsync<T>(IEnumerable<T> servers, Func<T, Task<bool>> leads)
        where T : class =>
        Eventually.HasAsync("a leading server", cancellationToken =>
            servers.ToAsyncEnumerable().FirstOrDefaultAsync(async (server, _) => await leads(server), cancellationToken).AsTask());

    private async Task<int[]> StartKubernetesAsync()
    {
        RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(EtcdRelease.Unpacked, Three);
        Use(etcd);
        _apiServer = Own(await RealApiServer.StartOnAsync(etcd.Endpoints));
        return [new Uri(_apiServer.Address).Port];
    }

    private async Task<int[]> StartAsync(ObjectServer server)
    {
        _stops.Push(() => new(server.DisposeAsync()));
        await server.BucketAsync();
        return [server.Port];
    }

    private T Own<T>(T server)
        where T : IAsyncDisposable
    {
        _stops.Push(server.DisposeAsync);
        return server;
    }
}
