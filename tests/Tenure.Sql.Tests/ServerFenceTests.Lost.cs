using System.Collections.Concurrent;
using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

// Sessions that outlast their clients at the server.
public abstract partial class ServerFenceTests<TDatabase>
{
    [SkippableTheory]
    [InlineData("in a statement", false)]
    [InlineData("in a statement", true)]
    [InlineData("in the rollback", false)]
    [InlineData("in the rollback", true)]
    [InlineData("in a transaction of the caller", false)]
    [InlineData("in a transaction of the caller", true)]
    [Trait("Category", "Liveness")]
    public async Task The_locks_of_a_connection_that_only_the_client_has_lost_are_released(string moment, bool isOraclesDriver)
    {
        SqlFence fence = await ProvisionAsync();
        using ResettingFirewall firewall = new(await Database.ConnectionStringAsync());
        await using DbDataSource source = SourceOf(firewall.ConnectionString, isOraclesDriver);
        await using DbConnection lost = await source.OpenConnectionAsync();
        await using DbConnection sibling = await Database.OpenAsync(), waiter = await Database.OpenAsync();
        await using DbTransaction beside = await fence.BeginTransactionAsync(sibling, Token(1));

        await Should.ThrowAsync<Exception>(async () =>
        {
            if (moment == "in a transaction of the caller") await LoseAsync(await fence.BeginTransactionAsync(lost, Token(1)));
            else await fence.ExecuteAsync(lost, Token(1), (_, transaction, _) => LoseAsync(transaction));
        });

        await fence.ExecuteAsync(waiter, Token(1), IncrementAsync).WaitAsync(Eventually.Deadline);
        await IncrementAsync(sibling, beside);
        await beside.CommitAsync();
        (await CountAsync(waiter)).ShouldBe(2);

        async Task LoseAsync(DbTransaction transaction)
        {
            await IncrementAsync(lost, transaction);
            firewall.ResetClients();
            if (moment == "in the rollback") throw new InvalidOperationException("The work has failed.");
            await IncrementAsync(lost, transaction);
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Liveness")]
    public async Task A_takeover_does_not_wait_for_a_pool_that_is_full_of_waiters(bool isOraclesDriver)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbDataSource pool = SourceOf($"{await Database.ConnectionStringAsync()};Maximum Pool Size=1", isOraclesDriver);
        await using DbConnection failed = await Database.OpenAsync();
        DbTransaction open = await fence.BeginTransactionAsync(failed, Token(1));
        await IncrementAsync(failed, open);
        DataSourceFence host = new(new SqlFence(Scope), pool);
        await host.GetStatusAsync();
        Task request = WaitForRowAsync(await pool.OpenConnectionAsync());

        (await host.Spare.PeekTokensAsync(default)).ShouldContain(Token(1));
        await host.RaiseAsync(Token(2));

        await request;
        await Should.ThrowAsync<DbException>(() => IncrementAsync(failed, open));
        await using DbConnection reader = await Database.OpenAsync();
        (await CountAsync(reader)).ShouldBe(1);

        async Task WaitForRowAsync(DbConnection connection)
        {
            await using (connection) await Task.Run(() => IncrementAsync(connection, transaction: null));
        }
    }

    /// <summary>The session returns to the pool, where a request may get it.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_is_closed_in_its_transaction_does_not_count_as_lost(bool isOraclesDriver)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbDataSource source = SourceOf(await Database.ConnectionStringAsync(), isOraclesDriver);
        await using DbConnection connection = await source.OpenConnectionAsync();
        await using DbTransaction transaction = await fence.BeginTransactionAsync(connection, Token(1));
        Func<bool> isLost = SqlProviders.Of(Database.Dialect).WatchLoss(connection, transaction)!;
        List<bool> results = [];
        connection.StateChange += (_, _) => results.Add(isLost());
        await IncrementAsync(connection, transaction);

        await connection.CloseAsync();

        results.ShouldBe([false]);
    }

    private DbDataSource SourceOf(string connectionString, bool isOraclesDriver) => isOraclesDriver && Database.Dialect == SqlDialect.MySql
        ? MySql.Data.MySqlClient.MySqlClientFactory.Instance.CreateDataSource(ForOraclesDriver(connectionString))
        : Tests.Database.Source(Database.Dialect, connectionString);

    private static string ForOraclesDriver(string text)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = text, ["SSL Mode"] = "Disabled" };
        settings.Remove("Allow Public Key Retrieval");
        settings["AllowPublicKeyRetrieval"] = true;
        return settings.ConnectionString;
    }

    /// <summary>A stand-in for a firewall that forgets its connections, and tells only the clients.</summary>
    private sealed class ResettingFirewall : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly ConcurrentBag<(Socket Client, Socket Server)> _connections = [];

        public ResettingFirewall(string server)
        {
            DbConnectionStringBuilder settings = new() { ConnectionString = server };
            _listener.Start();
            _ = AcceptAsync(int.Parse((string)settings["Port"]));
            settings["Port"] = ((IPEndPoint)_listener.LocalEndpoint).Port;
            ConnectionString = settings.ConnectionString;
        }

        public string ConnectionString { get; }

        public void ResetClients()
        {
            foreach ((Socket client, _) in _connections) client.Close(timeout: 0);
        }

        public void Dispose()
        {
            _listener.Dispose();
            ResetClients();
            foreach ((_, Socket server) in _connections) server.Dispose();
        }

        private async Task AcceptAsync(int port)
        {
            while (true)
            {
                Socket client = await _listener.AcceptSocketAsync(), server = new(SocketType.Stream, ProtocolType.Tcp);
                _connections.Add((client, server));
                await server.ConnectAsync(IPAddress.Loopback, port);
                _ = new NetworkStream(client).CopyToAsync(new NetworkStream(server));
                _ = new NetworkStream(server).CopyToAsync(new NetworkStream(client));
            }
        }
    }
}

public sealed partial class PostgresFenceTests
{
    [SkippableTheory]
    [InlineData("a standby as the first host")]
    [InlineData("an asynchronous password provider")]
    [InlineData("a role")]
    [Trait("Category", "All")]
    public async Task The_connection_beside_a_full_pool_has_the_settings_of_the_pool(string setting)
    {
        const string User = PostgresServer.Guarded;
        await using PostgresServer server = await PostgresServer.StartAsync();
        await server.AskAsync($"CREATE ROLE owner; CREATE ROLE {User} LOGIN PASSWORD 'secret' IN ROLE owner; CREATE TABLE stock (n int)");
        await server.AskAsync("GRANT ALL ON SCHEMA public TO owner; GRANT ALL ON stock TO owner");
        await using PostgresServer? standby = setting == "a standby as the first host" ? await server.StartStandbyAsync() : null;
        NpgsqlDataSourceBuilder builder = new($"{server.ConnectionStringOf(User, "secret")};Maximum Pool Size=2");
        if (standby is not null) builder.ConnectionStringBuilder.Host = $"127.0.0.1:{standby.Port},127.0.0.1:{server.Port}";
        if (setting == "a role") builder.ConnectionStringBuilder.Options = "-c role=owner";
        if (setting == "an asynchronous password provider")
        {
            builder.ConnectionStringBuilder.Password = null;
            builder.UsePasswordProvider(_ => throw new NotSupportedException(), (_, _) => new("secret"));
        }

        await using NpgsqlDataSource all = builder.Build();
        NpgsqlDataSource pool = (all as NpgsqlMultiHostDataSource)?.WithTargetSession(TargetSessionAttributes.Primary) ?? all;
        SqlFence fence = new(Scope);
        await using DbConnection failed = await pool.OpenConnectionAsync();
        await fence.ProvisionAsync(failed);
        DataSourceFence host = new(new SqlFence(Scope), pool);
        await host.GetStatusAsync();
        await fence.BeginTransactionAsync(failed, Token(1));
        await failed.ExecuteAsync("LOCK TABLE stock");
        Task<int> request = WaitForLockAsync(await pool.OpenConnectionAsync());

        await host.RaiseAsync(Token(2));

        (await request).ShouldBe(1);
        await Should.ThrowAsync<DbException>(() => failed.ExecuteAsync("SELECT 1"));

        static async Task<int> WaitForLockAsync(DbConnection connection)
        {
            await using (connection) return await connection.ExecuteAsync("INSERT INTO stock VALUES (1)");
        }
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_takeover_that_waits_for_its_pool_spares_a_leader_of_the_same_name_in_another_schema()
    {
        SqlFence other = await ProvisionAsync();
        await using DbConnection healthy = await Database.OpenAsync();
        await healthy.ExecuteAsync("CREATE SCHEMA IF NOT EXISTS staging");
        const string Settings = "Maximum Pool Size=1;No Reset On Close=true;Timeout=3";
        const string Choose = "SET search_path = staging";
        await using NpgsqlDataSource pool =
            new NpgsqlDataSourceBuilder($"{await Database.ConnectionStringAsync()};{Settings}")
                .UsePhysicalConnectionInitializer(opened => opened.Execute(Choose), opened => opened.ExecuteAsync(Choose)).Build();
        DataSourceFence host = new(new SqlFence(Scope), pool);
        await host.UseAsync(ProvisionInPoolAsync, default);
        await using DbTransaction transaction = await other.BeginTransactionAsync(healthy, Token(1));

        await using (await pool.OpenConnectionAsync())
            await Should.ThrowAsync<NpgsqlException>(() => host.RaiseAsync(Token(50)));

        await IncrementAsync(healthy, transaction);
        await transaction.CommitAsync();

        static async Task<bool> ProvisionInPoolAsync(SqlFence fence, DbConnection connection)
        {
            await fence.ProvisionAsync(connection);
            return true;
        }
    }
}
