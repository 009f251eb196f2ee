using Npgsql;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Three replicas of samples/OutboxService go through the failures of a real service.</summary>
public sealed class OutboxServiceTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly List<Replica> _replicas = [];
    private readonly List<long> _orders = [];
    private PostgresServer? _server;

    private PostgresServer Server => _server!;

    private string PasswordFile => _folder["password"];

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Each_order_is_relayed_once_no_stale_row_lands_and_all_replicas_keep_serving()
    {
        await SetUpAsync();
        await ServeAndRelayAsync();

        Replica paused = await SignalLeaderInWriteAsync(Signal.Stop);
        await ServeAndRelayAsync(except: paused);
        paused.Process.Send(Signal.Continue);
        await ServeAndRelayAsync();

        await ContinueWithoutAsync(await SignalLeaderInWriteAsync(Signal.Kill), exitCode: 137);
        await ContinueWithoutAsync(await SignalLeaderInWriteAsync(Signal.Terminate), exitCode: 0);

        await Server.KillAsync();
        await WaitForHealthAsync("Degraded");
        await Server.ServeAsync();
        await ServeAndRelayAsync();
        await WaitForHealthAsync("Healthy");

        // The replicas get the new password later than the database does.
        await Server.AskAsync($"ALTER ROLE {PostgresServer.Guarded} PASSWORD 'second'");
        await Server.AskAsync("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = $1", PostgresServer.Guarded);
        await WaitForHealthAsync("Degraded");
        await File.WriteAllTextAsync(PasswordFile, "second");
        await ServeAndRelayAsync();

        // Whatever a former leader still wanted to write has landed or failed when its process has ended.
        foreach (Replica replica in _replicas) replica.Process.Send(Signal.Terminate);
        foreach (Replica replica in _replicas) (await replica.Process.WaitForExitAsync()).ShouldBe(0);
        (await ReadAsync("""SELECT "OrderId" FROM "Shipments" ORDER BY 1"""))
            .ShouldBe(await ReadAsync("""SELECT "Id" FROM "Orders" ORDER BY 1"""));
        long[] tokens = await ReadAsync("""SELECT "Token" FROM "Shipments" ORDER BY "Id" """);
        (await Should.ThrowAsync<PostgresException>(Server.AskAsync("""DELETE FROM "Outbox" """))).Message.ShouldContain("'outbox'");
        tokens.ShouldBeInOrder();
        tokens.Distinct().Count().ShouldBeGreaterThanOrEqualTo(4);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (Replica replica in _replicas)
        {
            output.WriteLine($"--- {replica.Name}\n{replica.Process.Output}\n{replica.Process.Errors}");
            await replica.DisposeAsync();
        }

        if (_server is not null) await _server.DisposeAsync();
        _folder.Dispose();
    }

    private async Task SetUpAsync()
    {
        _server = await PostgresServer.StartAsync();
        await Server.AskAsync($"CREATE ROLE {PostgresServer.Guarded} LOGIN PASSWORD 'first'");
        await Server.AskAsync($"GRANT ALL ON SCHEMA public TO {PostgresServer.Guarded}");
        await File.WriteAllTextAsync(PasswordFile, "first");
        await using ChildProcess setup = Replica.Run("setup", Server, PasswordFile, "setup");
        (await setup.WaitForExitAsync()).ShouldBe(0, $"{setup.Output}\n{setup.Errors}");
        foreach (string name in new[] { "a", "b", "c" }) _replicas.Add(await Replica.StartAsync(name, Server, PasswordFile));
    }

    /// <summary>Each replica accepts an order, and all orders so far get their shipment.</summary>
    private async Task ServeAndRelayAsync(Replica? except = null)
    {
        _orders.AddRange(await Task.WhenAll(_replicas.Where(replica => replica != except).Select(replica => replica.OrderAsync())));
        await Eventually.IsTrueAsync(
            "all orders are relayed", async _ => !_orders.Except(await ReadAsync("""SELECT "OrderId" FROM "Shipments" """)).Any());
    }

    /// <summary>Holds the leader inside its INSERT with a table lock, and signals it there.</summary>
    private async Task<Replica> SignalLeaderInWriteAsync(Signal signal)
    {
        await using NpgsqlConnection connection = new(Server.ConnectionString + ";Pooling=false");
        await connection.OpenAsync();
        await using NpgsqlCommand hold = new("""BEGIN; LOCK TABLE "Shipments" IN SHARE MODE""", connection);
        await hold.ExecuteNonQueryAsync();
        _orders.Add(await _replicas[0].OrderAsync());

        string name = await Eventually.HasAsync("the leader waits in its write", async _ => (string?)await Server.AskAsync(
            """SELECT application_name FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE NOT granted AND relation = '"Shipments"'::regclass"""));
        Replica leader = _replicas.Single(replica => replica.Name == name);
        leader.Process.Send(signal);
        return leader;
    }

    private async Task ContinueWithoutAsync(Replica ended, int exitCode)
    {
        (await ended.Process.WaitForExitAsync()).ShouldBe(exitCode, ended.Process.Output.ToString());
        _replicas.Remove(ended);
        await ended.DisposeAsync();
        // A new process costs seconds of CPU time, and one of the three is always left to take over.
        if (TestRun.IsLong) _replicas.Add(await Replica.StartAsync($"{ended.Name}+", Server, PasswordFile));
        await ServeAndRelayAsync();
    }

    private Task WaitForHealthAsync(string status) => Task.WhenAll(_replicas.Select(replica => replica.WaitForHealthAsync(status)));

    private async Task<long[]> ReadAsync(string query) => (long[])(await Server.AskAsync($"SELECT ARRAY({query})"))!;
}
