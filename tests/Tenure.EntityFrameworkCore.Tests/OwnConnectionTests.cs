using System.Data.Common;
using System.Transactions;
using Dapper;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A context's own connection, and contexts with options of their own. The former leader's lease looks valid.</summary>
public abstract class OwnConnectionTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>
    where TDatabase : Database
{
    protected const string Insert = "INSERT INTO orders (text) VALUES (@text)";

    protected TDatabase Database => database;

    [SkippableTheory]
    [InlineData("the driver", true)]
    [InlineData("the driver, synchronously", true)]
    [InlineData("EF Core", true)]
    [InlineData("EF Core, synchronously", true)]
    [InlineData("EF Core, inside ExecuteFenced", true)]
    [InlineData("the driver", false)]
    [InlineData("EF Core", false)]
    public async Task A_leader_that_is_paused_with_an_open_connection_writes_nothing(string opener, bool isRegistered)
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(async registered =>
        {
            await using Shop own = database.Open();
            Shop shop = isRegistered ? registered : own;
            DbConnection connection = shop.Database.GetDbConnection();
            if (opener == "the driver") await connection.OpenAsync();
            else if (opener == "the driver, synchronously") connection.Open();
            else if (opener == "EF Core, synchronously") shop.Database.OpenConnection();
            else if (opener == "EF Core, inside ExecuteFenced") await shop.Database.ExecuteFencedAsync(shop.Database.OpenConnectionAsync);
            else await shop.Database.OpenConnectionAsync();
            await connection.ExecuteAsync(Insert, new { text = "Dapper" });
            await shop.AddOrderAsync("saved");
            await new SqlFence(leader.Election).ExecuteAsync(connection, leader.Leadership.Token, (_, _, _) => Task.CompletedTask);

            await leader.SupersedeAsync();

            await ShouldNotWriteAsync(shop);
        });

        (await database.ReadAsync()).ShouldBe(["seed", "Dapper", "saved"]);
        leader.Warnings.ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_pooled_context_is_fenced_for_Dapper_only_while_the_work_has_it()
    {
        await using Leader leader = await Leader.StartAsync(database, election =>
            election.FenceDbContext<Shop>().Services.AddDbContextPool<Shop>(options => database.Configure(options), poolSize: 1));
        await leader.InRequestAsync(shop => WriteAsync(shop, "request"));
        await leader.InWorkAsync(shop => WriteAsync(shop, "work"));

        await leader.SupersedeAsync();

        await leader.InRequestAsync(shop => WriteAsync(shop, "request"));
        await leader.InWorkAsync(ShouldNotWriteAsync);
        await leader.InRequestAsync(shop => WriteAsync(shop, "request"));
        (await database.ReadAsync()).ShouldBe(["seed", "request", "work", "request", "request"]);
    }

    [SkippableFact]
    public async Task The_open_connection_of_a_partition_stays_fenced_after_its_transactions()
    {
        string group = $"group-{Guid.NewGuid():n}";
        await database.ResetAsync();
        await using Shop next = database.Open();
        await next.ProvisionGroupAsync(group);
        TaskCompletionSource<(Shop, FencingToken)> written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host = Leader.Build(group, election => election.FenceDbContext<Shop>().RunForEachPartition(
            1, async (services, _, leadership, lost) =>
            {
                Shop shop = services.GetRequiredService<Shop>();
                await shop.Database.OpenConnectionAsync(lost);
                await shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("owner"), lost);
                await SqlFence.ForGroup(group)
                    .ExecuteAsync(shop.Database.GetDbConnection(), leadership.Token, (_, _, _) => Task.CompletedTask, lost);
                written.TrySetResult((shop, leadership.Token));
                await Task.Delay(Timeout.Infinite, lost);
            }).Services.AddDbContext<Shop>(options => database.Configure(options)));
        await host.StartAsync();
        (Shop owner, FencingToken former) = await written.Task.WaitAsync(Eventually.Deadline);
        await next.Database.OpenConnectionAsync();

        await SqlFence.ForGroup(group).RaiseAsync(
            next.Database.GetDbConnection(), FencingToken.Create(former.Scope, former.Number + 1, "next"));

        await ShouldNotWriteAsync(owner);
        await host.StopAsync();
        (await database.ReadAsync()).ShouldBe(["seed", "owner"]);
    }

    protected static Task WriteAsync(Shop shop, string text) => shop.Database.GetDbConnection().ExecuteAsync(Insert, new { text });

    /// <summary>The first write meets the ended session, and the others reopen the connection.</summary>
    protected static async Task ShouldNotWriteAsync(Shop shop)
    {
        for (int attempt = 0; attempt < 3; attempt++) (await Record.ExceptionAsync(() => WriteAsync(shop, "stale"))).ShouldNotBeNull();
        (await Record.ExceptionAsync(() => shop.AddOrderAsync("stale"))).ShouldNotBeNull();
    }
}

public sealed class PostgresOwnConnectionTests(PostgresDatabase database) : OwnConnectionTests<PostgresDatabase>(database)
{
    [SkippableFact]
    public async Task A_bulk_import_gets_the_drivers_connection_and_is_ended_by_the_next_leader()
    {
        await using Leader leader = await Leader.StartAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            await ImportAsync("imported", () => Task.CompletedTask);
            await Should.ThrowAsync<NpgsqlException>(() => ImportAsync("stale", leader.SupersedeAsync));

            async Task ImportAsync(string text, Func<Task> pause)
            {
                await using NpgsqlBinaryImporter import = await ((NpgsqlConnection)shop.Database.GetDbConnection())
                    .BeginBinaryImportAsync("COPY orders (text) FROM STDIN (FORMAT BINARY)");
                await import.WriteRowAsync(default, text);
                await pause();
                await import.CompleteAsync();
            }
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "imported"]);
    }

    [SkippableFact]
    public async Task A_connection_that_EF_Core_has_reopened_for_a_query_stays_fenced()
    {
        await using Leader leader = await Leader.StartAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            await Should.ThrowAsync<DbException>(
                () => shop.Database.GetDbConnection().ExecuteAsync("SELECT pg_terminate_backend(pg_backend_pid())"));
            await shop.Orders.CountAsync();
            await leader.SupersedeAsync();
            await ShouldNotWriteAsync(shop);
        });

        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task EF_Core_does_not_mark_a_session_that_it_opens_for_its_own_command()
    {
        const string Marks = "FROM pg_locks WHERE objsubid = 2 AND pid = pg_backend_pid()";
        await using Leader leader = await Leader.StartAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            (await shop.Database.GetDbConnection().QueryAsync<int>($"SELECT 1 {Marks}")).ShouldHaveSingleItem();
            (await shop.Database.SqlQueryRaw<int>($"SELECT 1 {Marks}").ToListAsync()).ShouldBeEmpty();
            (await shop.Database.ExecuteSqlRawAsync($"INSERT INTO orders (text) SELECT 'marked' {Marks}")).ShouldBe(0);
            (await shop.Database.ExecuteFencedAsync(shop.Database.SqlQueryRaw<int>($"SELECT 1 {Marks}").ToListAsync)).ShouldBeEmpty();
        });
    }

    [SkippableTheory]
    [InlineData(";Multiplexing=true")]
    [InlineData(";Options=-c default_transaction_read_only=on")]
    [InlineData(";Options=-c role=pg_read_all_data")]
    [InlineData("TransactionScope")]
    public async Task Dapper_works_where_no_session_can_be_marked(string setting)
    {
        await using Leader leader = await Leader.StartAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            using TransactionScope? scope = setting == "TransactionScope" ? new(TransactionScopeAsyncFlowOption.Enabled) : null;
            await using Shop own = Database.Open();
            foreach (Shop each in (Shop[])[shop, own])
            {
                if (scope is null) each.Database.SetConnectionString(each.Database.GetConnectionString() + setting);
                (await each.Database.GetDbConnection().ExecuteScalarAsync<int>("SELECT count(*) FROM orders")).ShouldBe(1);
            }
        });
    }
}

public sealed class SqliteOwnConnectionTests(SqliteDatabase database) : OwnConnectionTests<SqliteDatabase>(database)
{
    [Fact]
    public async Task Without_a_write_ahead_log_a_commit_is_refused_once_the_lease_has_ended()
    {
        using TempFolder folder = new(inMemory: true);
        await using Leader leader = await Leader.StartAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            shop.Database.SetConnectionString($"Data Source={folder["journal.db"]};Pooling=false");
            await shop.Database.ExecuteUnfencedAsync(token => shop.Database.ExecuteSqlRawAsync("CREATE TABLE orders (text)", token));
            await shop.Database.CreateFenceAsync(leader.Election);
            await shop.Database.OpenConnectionAsync();
            await WriteAsync(shop, "leader");
            await leader.Leadership.ResignAsync();
            await Eventually.IsTrueAsync("the lease has ended", () => leader.Leadership.Remaining == TimeSpan.Zero);

            await ShouldNotWriteAsync(shop);
            (await shop.Database.GetDbConnection().QueryAsync<string>("SELECT text FROM orders")).ShouldBe(["leader"]);
        });
    }
}

public sealed class MariaOwnConnectionTests(MariaDatabase database) : OwnConnectionTests<MariaDatabase>(database);

[Trait("Category", "All")]
public sealed class MySqlOwnConnectionTests(MySqlDatabase database) : OwnConnectionTests<MySqlDatabase>(database);
