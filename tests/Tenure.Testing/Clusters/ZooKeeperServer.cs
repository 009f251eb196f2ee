using System.Net.Sockets;
using System.Text;

namespace Tenure.Testing;

/// <summary>One process of Debian's ZooKeeper, with its own ports and data folder.</summary>
public sealed class ZooKeeperServer : IAsyncDisposable
{
    private const string Jar = "/usr/share/java/zookeeper.jar";

    /// <summary>Netty, by which it speaks TLS, needs two more than the jar itself names.</summary>
    private const string ClassPath = Jar + ":/usr/share/java/netty-codec.jar:/usr/share/java/netty-resolver.jar";

    private readonly PortLease _clientPort = PortLease.Take();
    private readonly PortLease _peerPort = PortLease.Take();
    private readonly PortLease _electionPort = PortLease.Take();
    private readonly TempFolder _folder = new(inMemory: true);

    private readonly string[] _settings;

    internal ZooKeeperServer(int id, string[] settings) => (Id, _settings) = (id, settings);

    /// <summary>Its number in the ensemble.</summary>
    public int Id { get; }

    /// <summary>Where it listens for clients.</summary>
    public int Port => _clientPort.Number;

    /// <summary>Where it listens for clients.</summary>
    public string Address => $"127.0.0.1:{Port}";

    /// <summary>The server process that runs now, or ran last.</summary>
    public ChildProcess Process { get; private set; } = null!;

    /// <summary>Where it listens for its followers, when it leads.</summary>
    public int PeerPort => _peerPort.Number;

    /// <summary>Where it keeps its snapshots and its log.</summary>
    public string DataFolder => _folder["data"];

    /// <summary>Skips the test where ZooKeeper is not installed.</summary>
    public static void Require()
    {
        Installed.Program("java", "default-jre-headless");
        Installed.FileOf("zookeeper", Jar);
    }

    /// <summary>Kills the process as a crash does, and waits until it is gone.</summary>
    public async Task KillAsync()
    {
        Process.Send(Signal.Kill);
        await Process.WaitForExitAsync();
    }

    /// <summary>Deletes all that it has stored; it must not run.</summary>
    public void Forget() => Directory.Delete(DataFolder, recursive: true);

    /// <summary>What it answers to one of the words that are for operators; null where it does not.</summary>
    public async Task<string?> AskAsync(string word, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(TimeSpan.FromSeconds(2));
        try
        {
            using TcpClient client = new();
            await client.ConnectAsync("127.0.0.1", Port, timeout.Token);
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(word), timeout.Token);
            using StreamReader reader = new(client.GetStream());
            return await reader.ReadToEndAsync(timeout.Token);
        }
        catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (Process is not null) await Process.DisposeAsync();
        _folder.Dispose();
        _clientPort.Dispose();
        _peerPort.Dispose();
        _electionPort.Dispose();
    }

    /// <summary>Starts it, again on its data where it ran before. It must not run now.</summary>
    /// <param name="ensemble">All of it.</param>
    /// <param name="peerPort">By which port it reaches another.</param>
    internal async Task StartAsync(IReadOnlyList<ZooKeeperServer> ensemble, Func<ZooKeeperServer, int> peerPort)
    {
        if (Process is not null) await Process.DisposeAsync();
        Directory.CreateDirectory(DataFolder);
        await File.WriteAllTextAsync(Path.Combine(DataFolder, "myid"), $"{Id}");
        await File.WriteAllLinesAsync(_folder["zoo.cfg"], [
            $"dataDir={DataFolder}",
            $"clientPort={Port}",
            "clientPortAddress=127.0.0.1",
            "tickTime=100", // A session cannot be shorter than two ticks, and the tests have no time to lose.
            "maxSessionTimeout=60000",
            "initLimit=100",
            "syncLimit=50",
            "maxClientCnxns=0",
            "admin.enableServer=false",
            "4lw.commands.whitelist=*",
            .. _settings,
            .. ensemble.Count == 1
                ? []
                : ensemble.Select(each => $"server.{each.Id}=127.0.0.1:{peerPort(each)}:{each._electionPort.Number}"),
        ]);
        // Killing a process takes nothing from the system's cache, so nothing has to wait for the disk.
        Process = ChildProcess.Start(Installed.Program("java", "default-jre-headless"), [
            "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dzookeeper.forceSync=no", "-Dzookeeper.preAllocSize=1024",
            "-XX:-UsePerfData", // A killed process would leave these in /tmp, whatever TMPDIR says.
            "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote", "-Dzookeeper.jmx.log4j.disable=true",
            "-cp", ClassPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", _folder["zoo.cfg"],
        ]);
    }
}
