using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MongoDB.Bson;
using MongoDB.Driver;

// Each test class starts a replica set, and a small machine can run only one at a time.
[assembly: CollectionBehavior(DisableTestParallelization = true)]

/// <summary>A replica set of <c>mongod</c> processes on this machine. The first member is the primary.</summary>
public sealed class ReplicaSet : RemoteRecordCoordinator, IAsyncLifetime
{
    // Three journals on one shared disk would delay each other's writes, so the data is in memory where possible.
    private static readonly string DataRoot = Environment.GetEnvironmentVariable("MONGO_DATA")
        ?? (Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath());

    private readonly DirectoryInfo _folder = Directory.CreateDirectory(Path.Combine(DataRoot, $"mongo-{Guid.NewGuid():n}"));
    private readonly ConcurrentDictionary<int, Lazy<MongoClient>> _clients = [];
    private readonly int[] _ports;
    private Process[] _members = [];

    public ReplicaSet() : this(int.Parse(Environment.GetEnvironmentVariable("MONGO_MEMBERS") ?? "3"))
    {
    }

    private ReplicaSet(int members) => _ports = FreePorts(members);

    public override int Port => _ports[0];

    public static async Task<ReplicaSet> StartAsync(int members)
    {
        ReplicaSet started = new(members);
        await started.InitializeAsync();
        return started;
    }

    // Without directConnection, the driver would discover the members and bypass the tests' relay.
    public static MongoClient Connect(int port) => new($"mongodb://127.0.0.1:{port}/?directConnection=true");

    public static MongoRecord OpenRecord(MongoClient client, string name) =>
        new(client.GetDatabase("tests").GetCollection<BsonDocument>("tenure"), name);

    public MongoClient Client(int port) => _clients.GetOrAdd(port, _ => new(() => Connect(port))).Value;

    /// <summary>A client would keep monitoring the port of a relay after the relay's test has ended.</summary>
    public void CloseRelayedClients() => CloseClients(_clients.Keys.Except(_ports));

    public async Task InitializeAsync()
    {
        Launch();
        foreach (int port in _ports) await CommandAsync(port, new("ping", 1));
        BsonArray members = [.. _ports.Select((port, id) =>
            new BsonDocument { ["_id"] = id, ["host"] = $"127.0.0.1:{port}", ["priority"] = id == 0 ? 1 : 0 })];
        await CommandAsync(Port, new("replSetInitiate", new BsonDocument { ["_id"] = "tests", ["members"] = members }));
        await WaitForPrimaryAsync();
    }

    public override Task PauseAsync() => SignalAsync("-STOP");

    public override Task ResumeAsync() => SignalAsync("-CONT");

    public override async Task RestartAsync()
    {
        await KillAsync();
        Launch();
        await WaitForPrimaryAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        CloseClients(_clients.Keys);
        await KillAsync();
        if (Directory.Exists(_folder.FullName)) _folder.Delete(recursive: true);
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    protected override LeaderElection CreateCandidate(
        string election, LeaderElectionOptions options, TimeProvider time, int port) =>
        RecordElection.Create(election, name => OpenRecord(Client(port), name), Polling(options), options, time);

    // Each linearizable read is a majority write, so frequent polls would delay the renewals.
    private static RecordElectionOptions Polling(LeaderElectionOptions options) =>
        new() { PollInterval = options.RenewInterval ?? options.LeaseDuration / 4 };

    private static int[] FreePorts(int count)
    {
        TcpListener[] listeners = [.. Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0))];
        foreach (TcpListener listener in listeners) listener.Start();
        int[] ports = [.. listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        foreach (TcpListener listener in listeners) listener.Dispose();
        return ports;
    }

    private void Launch() => _members = [.. _ports.Select(port =>
    {
        string data = _folder.CreateSubdirectory($"{port}").FullName;
        return Process.Start("mongod",
        [
            "--replSet", "tests", "--bind_ip", "127.0.0.1", "--port", $"{port}", "--nounixsocket", "--dbpath", data,
            "--logpath", $"{data}.log", "--logappend", "--wiredTigerCacheSizeGB", "0.25",
            "--journalCommitInterval", "5", // By default, each linearizable read waits up to 100 ms for the journals.
            "--setParameter", "diagnosticDataCollectionEnabled=false",
        ]);
    })];

    /// <summary>A write succeeds when there is a primary, and a majority replicates from it.</summary>
    private async Task WaitForPrimaryAsync()
    {
        using CancellationTokenSource deadline = new(TimeSpan.FromMinutes(3));
        using PeriodicTimer retry = new(TimeSpan.FromMilliseconds(200));
        while (await retry.WaitForNextTickAsync(deadline.Token))
        {
            try
            {
                await OpenRecord(Client(Port), $"{Guid.NewGuid()}").TryWriteAsync(default, null, deadline.Token);
                return;
            }
            catch (Exception exception) when (exception is MongoException or TimeoutException)
            {
                Assert.DoesNotContain(_members, member => member.HasExited);
            }
        }
    }

    private static async Task CommandAsync(int port, BsonDocument command)
    {
        // The driver waits until the member accepts connections.
        using MongoClient client = new(
            $"mongodb://127.0.0.1:{port}/?directConnection=true&serverSelectionTimeoutMS=180000");
        await client.GetDatabase("admin").RunCommandAsync<BsonDocument>(command);
    }

    private async Task SignalAsync(string signal)
    {
        using Process kill = Process.Start("kill", [signal, .. _members.Select(member => $"{member.Id}")]);
        await kill.WaitForExitAsync();
    }

    private async Task KillAsync()
    {
        foreach (Process member in _members) member.Kill();
        await Task.WhenAll(_members.Select(member => member.WaitForExitAsync()));
    }

    private void CloseClients(IEnumerable<int> ports)
    {
        foreach (int port in ports)
        {
            if (_clients.TryRemove(port, out Lazy<MongoClient>? client)) client.Value.Dispose();
        }
    }
}
