using System.Diagnostics;
using Tenure.Cli.Processes;

namespace Tenure.Lab.Compare.Services;

/// <summary>An etcd and a ZooKeeper, each a single server with its data in a temporary directory.</summary>
internal sealed class ForeignServers : IAsyncDisposable
{
    /// <summary>Debian does not put ZooKeeper's programs into PATH.</summary>
    private const string DebiansZooKeeper = "/usr/share/zookeeper/bin";

    /// <summary>ZooKeeper grants no session that is shorter than two ticks, and ends sessions only at ticks.</summary>
    private const int TickMilliseconds = 500;

    private static readonly string? Etcd = Find("etcd");
    private static readonly string? ZooKeeper = Find("zkServer.sh", "zkServer");

    private readonly TemporaryDirectory _directory = new("tenure-compare-");
    private readonly List<ForeignServer> _servers = [];

    private ForeignServers()
    {
    }

    /// <summary>What is missing on this machine, in one sentence; null if nothing is.</summary>
    public static string? Missing => (Etcd, ZooKeeper) switch
    {
        (null, null) => "install etcd and ZooKeeper first: neither etcd nor zkServer.sh is in PATH",
        (null, _) => "install etcd first: it is not in PATH",
        (_, null) => $"install ZooKeeper first: zkServer.sh is neither in PATH nor in {DebiansZooKeeper}",
        _ => null,
    };

    /// <summary>The client URL of etcd.</summary>
    public string EtcdUrl { get; private set; } = "";

    /// <summary>Host and port of ZooKeeper.</summary>
    public string ZooKeeperAddress { get; private set; } = "";

    public static async Task<ForeignServers> StartAsync(CancellationToken cancellationToken)
    {
        var servers = new ForeignServers();
        try
        {
            int[] ports = FreePorts.Find(3);
            servers.EtcdUrl = $"http://127.0.0.1:{ports[0]}";
            servers.ZooKeeperAddress = $"127.0.0.1:{ports[2]}";
            servers._servers.Add(
                await ForeignServer.StartAsync("ZooKeeper", servers.ZooKeeperStart(ports[2]), ports[2], cancellationToken));
            servers._servers.Add(
                await ForeignServer.StartAsync("etcd", servers.EtcdStart($"http://127.0.0.1:{ports[1]}"), ports[0], cancellationToken));
            return servers;
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ForeignServer server in _servers) await server.DisposeAsync();
        _directory.Dispose();
    }

    private ProcessStartInfo EtcdStart(string peerUrl)
    {
        var start = new ProcessStartInfo(Etcd!, [
            "--data-dir", Path.Combine(_directory.Path, "etcd"),
            "--listen-client-urls", EtcdUrl,
            "--advertise-client-urls", EtcdUrl,
            "--listen-peer-urls", peerUrl,
            "--initial-advertise-peer-urls", peerUrl,
            "--initial-cluster", $"default={peerUrl}",
        ]);
        // These variables are for another etcd of the user.
        foreach (string variable in start.Environment.Keys.Where(name => name.StartsWith("ETCD_", StringComparison.Ordinal)).ToArray())
            start.Environment.Remove(variable);
        return start;
    }

    private ProcessStartInfo ZooKeeperStart(int port)
    {
        string settings = Path.Combine(_directory.Path, "zoo.cfg");
        File.WriteAllLines(settings, [
            $"dataDir={Path.Combine(_directory.Path, "zookeeper")}",
            $"clientPort={port}",
            "clientPortAddress=127.0.0.1",
            $"tickTime={TickMilliseconds}",
            "admin.enableServer=false",
        ]);
        var start = new ProcessStartInfo(ZooKeeper!, ["start-foreground", settings]);
        start.Environment["JMXDISABLE"] = "true";
        start.Environment["ZOO_LOG_DIR"] = _directory.Path;
        // The server lives for seconds, so it starts with as little work as possible.
        start.Environment["JVMFLAGS"] = "-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";
        return start;
    }

    private static string? Find(params string[] names) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(':', StringSplitOptions.RemoveEmptyEntries)
        .Append(DebiansZooKeeper)
        .SelectMany(folder => names.Select(name => Path.Combine(folder, name)))
        .FirstOrDefault(File.Exists);
}
