using NATS.Client.Core;
using Npgsql;
using Xunit.Abstractions;

namespace Tenure.Outbox.Tests;

/// <summary>Three processes of samples/OutboxService go through the failures of a real service.</summary>
public sealed class OutboxServiceTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly (string Election, Signal Signal)[] Faults =
    [
        ("outbox", Signal.Stop), ("inbox", Signal.Stop), ("outbox", Signal.Kill), ("outbox", Signal.Terminate), ("outbox", Signal.Stop),
        ("inbox", Signal.Kill), ("outbox", Signal.Kill), ("outbox", Signal.Stop), ("outbox", Signal.Terminate), ("inbox", Signal.Terminate),
    ];

    private readonly TempFolder _folder = new();
    private readonly NatsServer _broker = new();
    private readonly List<Replica> _replicas = [];
    private PostgresServer? _server;
    private Shop? _shop;

    private PostgresServer Server => _server!;

    private Shop Shop => _shop!;

    private string PasswordFile => _folder["password"];

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Each_message_arrives_once_and_in_order_despite_kills_pauses_and_deployments()
    {
        await SetUpAsync();
        await ServeAndRelayAsync();

        for (int fault = 0; fault < TestRun.Choose(4, 100); fault++)
        {
            (string election, Signal signal) = Faults[fault % Faults.Length];
            Func<Task> commitLate = await Shop.BeginOrdersAsync(10, "late");
            await InterruptLeaderAsync(election, signal, orders: TestRun.Choose(390, 990));
            await commitLate();
        }

        await Shop.ShouldDeliverEachOnceAndInOrderAsync();
        await ServeAndRelayAsync();
        await RestartDatabaseAndRotatePasswordAsync();

        // Whatever a former leader still wanted to send has landed or failed when its process has ended.
        foreach (Replica replica in _replicas) replica.Process.Send(Signal.Terminate);
        foreach (Replica replica in _replicas) (await replica.Process.WaitForExitAsync()).ShouldBe(0);
        await Shop.ShouldDeliverEachOnceAndInOrderAsync();
        (await Should.ThrowAsync<PostgresException>(Server.AskAsync("""DELETE FROM "Outbox" """))).Message.ShouldContain("'outbox'");
        output.WriteLine($"{await Shop.ReadLastSequenceAsync()} messages have arrived.");
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (Replica replica in _replicas)
        {
            output.WriteLine($"--- {replica.Name}\n{replica.Process.Output}\n{replica.Process.Errors}");
            await replica.DisposeAsync();
        }

        if (_shop is not null) await _shop.DisposeAsync();
        if (_server is not null) await _server.DisposeAsync();
        await _broker.DisposeAsync();
        _folder.Dispose();
    }

    private async Task SetUpAsync()
    {
        _server = await PostgresServer.StartAsync();
        await _broker.ServeAsync();
        _shop = new Shop(Server.ConnectionString, _broker);
        await Server.AskAsync($"CREATE ROLE {PostgresServer.Guarded} LOGIN PASSWORD 'first'");
        await Server.AskAsync($"GRANT ALL ON SCHEMA public TO {PostgresServer.Guarded}");
        await File.WriteAllTextAsync(PasswordFile, "first");
        await using Shop asService = new(Server.ConnectionStringOf(PostgresServer.Guarded, "first"), _broker);
        await asService.RunCommandAsync("setup");
        foreach (string name in new[] { "a", "b", "c" }) _replicas.Add(new Replica(name, Server, _broker, PasswordFile));
    }

    /// <summary>Each replica accepts an order, and all orders so far get their shipment.</summary>
    private async Task ServeAndRelayAsync()
    {
        await Task.WhenAll(_replicas.Select(replica => replica.OrderAsync()));
        await Shop.WaitForInboxAsync();
    }

    private async Task InterruptLeaderAsync(string election, Signal signal, int orders)
    {
        Replica leader = await WaitForLeaderAsync(election);
        await (election == "outbox" ? SignalInPublicationAsync(leader, signal, orders) : SignalInShipmentAsync(leader, signal, orders));

        if (signal == Signal.Stop)
        {
            // Its successor must not need it to continue.
            await WaitForLeaderAsync(election, except: leader);
            await (election == "outbox" ? Shop.WaitForRelayAsync() : Shop.WaitForInboxAsync());
            leader.Process.Send(Signal.Continue);
            return;
        }

        (await leader.Process.WaitForExitAsync()).ShouldBe(signal == Signal.Kill ? 137 : 0, leader.Process.Output.ToString());
        _replicas.Remove(leader);
        await leader.DisposeAsync();
        // A new process costs seconds of CPU time, and outside the long run one of the three is left to take over.
        if (TestRun.IsLong) _replicas.Add(new Replica($"{leader.Name}+", Server, _broker, PasswordFile));
    }

    private Task<Replica> WaitForLeaderAsync(string election, Replica? except = null) =>
        Eventually.HasAsync("a living replica leads", async _ =>
        {
            object? leader = await Server.AskAsync("SELECT holder FROM tenure_election WHERE election = $1 AND expires > now()", election);
            return _replicas.Find(replica => replica != except && replica.Name == leader as string);
        }, TimeSpan.FromMilliseconds(100));

    /// <summary>Signals the leader as soon as a message of a batch has reached the broker.</summary>
    private async Task SignalInPublicationAsync(Replica leader, Signal signal, int orders)
    {
        await using INatsSub<byte[]> published = await Shop.JetStream.Connection.SubscribeCoreAsync<byte[]>(Shop.Stream);
        await Shop.JetStream.Connection.PingAsync();
        Task ordered = Shop.OrderAsync(orders);
        await published.Msgs.ReadAsync().AsTask().WaitAsync(Eventually.ProcessDeadline);
        leader.Process.Send(signal);
        await ordered;
    }

    /// <summary>Holds the leader inside its INSERT with a table lock, and signals it there.</summary>
    private async Task SignalInShipmentAsync(Replica leader, Signal signal, int orders)
    {
        await using NpgsqlConnection connection = await Shop.OpenAsync();
        await using NpgsqlCommand hold = new("""BEGIN; LOCK TABLE "Shipments" IN SHARE MODE""", connection);
        await hold.ExecuteNonQueryAsync();
        await Shop.OrderAsync(orders);
        await Shop.WaitUntilAsync("""EXISTS (SELECT FROM pg_locks WHERE NOT granted AND relation = '"Shipments"'::regclass)""");
        leader.Process.Send(signal);
    }

    private async Task RestartDatabaseAndRotatePasswordAsync()
    {
        await Server.KillAsync();
        await WaitForHealthAsync("Degraded");
        await Server.ServeAsync();
        await ServeAndRelayAsync();
        await WaitForHealthAsync("Healthy");

        // The replicas get the new password later than the database does.
        await Server.AskAsync($"ALTER ROLE {PostgresServer.Guarded} PASSWORD 'second'");
        await Server.EndSessionsUntilAsync(WaitForHealthAsync("Degraded"), "usename = $1", PostgresServer.Guarded);
        await File.WriteAllTextAsync(PasswordFile, "second");
        await ServeAndRelayAsync();
    }

    private Task WaitForHealthAsync(string status) => Task.WhenAll(_replicas.Select(replica => replica.WaitForHealthAsync(status)));
}
