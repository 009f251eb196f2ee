namespace Tenure.Redis.Tests;

/// <summary>
/// One server, a primary with a replica and a Sentinel, or a cluster of two shards. Its connection string logs in as the
/// manual's user.
/// </summary>
public sealed class Deployment(RedisServer primary, RedisServer? other = null, RedisServer? sentinel = null) : IAsyncDisposable
{
    /// <summary>Puts all keys into one slot of a cluster.</summary>
    public const string TaggedPrefix = "tenure:{a}:", TaggedSlot = "15495";

    private PortLease[] _buses = [];

    /// <summary>In a cluster, it has the tagged slot.</summary>
    public RedisServer Primary => primary;

    /// <summary>The replica, or the second shard.</summary>
    public RedisServer Other => other!;

    public RedisServer Sentinel => sentinel!;

    public IEnumerable<RedisServer> Servers => new[] { sentinel, other, primary }.OfType<RedisServer>();

    public string ConnectionString =>
        (sentinel is null ? primary.Address : $"{sentinel.Address},serviceName=main") + ",user=tenure,password=secret";

    /// <summary>The manual's user of a server with data, and that of a Sentinel, as lines of their configuration.</summary>
    private static string[] Users =>
    [
        .. new ManualPage("docs/reference/permissions.md").Blocks("text", "Redis")
            .Select(command => command.Replace("ACL SETUSER", "user").Replace("PASSWORD", "secret")),
    ];

    private static string Settings => $"{RedisServer.Durable}\n{Users[0]}";

    public static async Task<Deployment> SingleAsync(string program) => new(await RedisServer.StartAsync(Settings, program));

    /// <param name="downAfter">After how many milliseconds without a response Sentinel starts a failover.</param>
    /// <param name="link">Returns the port through which the replica reaches the primary's port.</param>
    public static async Task<Deployment> BehindSentinelAsync(int downAfter = 600_000, Func<int, int>? link = null)
    {
        RedisServer primary = await RedisServer.StartAsync(Settings);
        RedisServer replica = await RedisServer.StartAsync($"{Settings}\nreplicaof 127.0.0.1 {link?.Invoke(primary.Port) ?? primary.Port}");
        await Eventually.IsTrueAsync("the replica is online", async _ =>
            (await primary.CliAsync("INFO", "replication")).Contains("state=online", StringComparison.Ordinal));
        RedisServer sentinel = await RedisServer.StartAsync($"""
            sentinel monitor main 127.0.0.1 {primary.Port} 1
            sentinel down-after-milliseconds main {downAfter}
            {Users[1]}
            """);
        return new Deployment(primary, replica, sentinel);
    }

    public static Task<Deployment> ClusterAsync() => ClusterAsync(hasReplica: false);

    /// <param name="hasReplica">Whether the second server is a replica of the only shard.</param>
    public static async Task<Deployment> ClusterAsync(bool hasReplica)
    {
        PortLease[] buses = [PortLease.Take(), PortLease.Take()];
        RedisServer[] shards = await Task.WhenAll(
            buses.Select(bus => RedisServer.StartAsync($"{Settings}\ncluster-enabled yes\ncluster-port {bus.Number}")));
        await shards[0].CliAsync("CLUSTER", "ADDSLOTSRANGE", "8192", "16383");
        await shards[hasReplica ? 0 : 1].CliAsync("CLUSTER", "ADDSLOTSRANGE", "0", "8191");
        foreach ((int index, RedisServer shard) in shards.Index()) await shard.CliAsync("CLUSTER", "SET-CONFIG-EPOCH", $"{index + 1}");
        await shards[0].CliAsync("CLUSTER", "MEET", "127.0.0.1", $"{shards[1].Port}", $"{buses[1].Number}");
        foreach (RedisServer shard in shards)
        {
            await Eventually.IsTrueAsync("the cluster is complete", async _ =>
                (await shard.CliAsync("CLUSTER", "INFO")).Contains("cluster_state:ok", StringComparison.Ordinal));
        }

        if (hasReplica)
        {
            (await shards[1].CliAsync("CLUSTER", "REPLICATE", await shards[0].CliAsync("CLUSTER", "MYID"))).ShouldBe("OK");
            await Eventually.IsTrueAsync("the primary knows its replica", async _ =>
                (await shards[0].CliAsync("CLUSTER", "NODES")).Contains("slave", StringComparison.Ordinal)
                && (await shards[1].CliAsync("INFO", "replication")).Contains("master_link_status:up", StringComparison.Ordinal));
        }

        return new Deployment(shards[0], shards[1]) { _buses = buses };
    }

    /// <summary>Begins to move the tagged slot to the other shard. Clients then reach its new keys only with ASKING.</summary>
    public async Task BeginMoveAsync()
    {
        (await Other.CliAsync("CLUSTER", "SETSLOT", TaggedSlot, "IMPORTING", await primary.CliAsync("CLUSTER", "MYID"))).ShouldBe("OK");
        (await primary.CliAsync("CLUSTER", "SETSLOT", TaggedSlot, "MIGRATING", await Other.CliAsync("CLUSTER", "MYID"))).ShouldBe("OK");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (RedisServer server in Servers) await server.DisposeAsync();
        foreach (PortLease bus in _buses) bus.Dispose();
    }
}
