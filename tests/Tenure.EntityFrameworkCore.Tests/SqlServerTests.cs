using System.Data.Common;
using Dapper;
using Microsoft.Data.SqlClient;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>EF Core's real provider for SQL Server, against a stand-in for the server.</summary>
[Trait("Category", "Liveness")]
public sealed class SqlServerTests
{
    private const string Insert = "INSERT INTO [orders]";

    private static readonly FencingToken Successor = FencingToken.Create("shop", 1000, "next");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_former_leader_that_lost_its_connection_writes_nothing(bool isAsync) => InWorkAsync(async (server, shop) =>
    {
        server.LoseConnectionAt(Insert, Successor);
        shop.Add(new Order { Text = "new" });
        await ShouldLoseAsync(shop, () => SaveAsync(shop, isAsync));

        for (int retry = 0; retry < 2; retry++)
        {
            (await Should.ThrowAsync<Exception>(() => SaveAsync(shop, isAsync))).GetBaseException().ShouldBeOfType<FenceRefusedException>();
            await Should.ThrowAsync<FenceRefusedException>(() => WriteWithDapperAsync(shop, isAsync));
        }

        server.CommittedWrites.ShouldBe(0);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task The_leader_continues_after_a_failover_in_which_its_checks_fail(bool isAsync) => InWorkAsync(async (server, shop) =>
    {
        // The driver closes the connection on another thread while EF Core disposes of the transaction, so the order varies.
        for (int round = 1; round <= TestRun.Choose(20, 500); round++)
        {
            server.LoseConnectionAt(Insert);
            server.LoseConnectionAt(SqlServerStandIn.FenceCheck);
            server.FailAt(SqlServerStandIn.FenceCheck);
            shop.Add(new Order { Text = "new" });
            for (int fault = 0; fault < 3; fault++) await ShouldLoseAsync(shop, () => SaveAsync(shop, isAsync));

            await SaveAsync(shop, isAsync);

            server.CommittedWrites.ShouldBe(round);
        }
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task ExecuteFenced_never_continues_on_another_connection(bool isAsync) => InWorkAsync(async (server, shop) =>
    {
        server.LoseConnectionAt(Insert);

        await Should.ThrowAsync<Exception>(() => shop.Database.ExecuteFencedAsync(async token =>
        {
            await ShouldLoseAsync(shop, () => shop.AddOrderAsync("lost"));
            await Record.ExceptionAsync(async () => _ = isAsync ? await shop.Orders.CountAsync(token) : shop.Orders.Count());
            await Record.ExceptionAsync(() => WriteWithDapperAsync(shop, isAsync));
            await Record.ExceptionAsync(() => SaveAsync(shop, isAsync));
        }));

        server.CommittedWrites.ShouldBe(0);
        await shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("new"));
        server.CommittedWrites.ShouldBe(1);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_rollback_that_fails_does_not_hide_the_error(bool inTransaction) => InWorkAsync(async (server, shop) =>
    {
        server.FailAt(Insert);

        await SqlClientClose.DuringRollbackAsync(shop.Database.GetDbConnection(), async () =>
            (await Should.ThrowAsync<Exception>(CallAsync)).GetBaseException().ShouldBeOfType<SqlException>());

        await CallAsync();
        server.CommittedWrites.ShouldBe(1);

        Task CallAsync() => inTransaction ? shop.Database.ExecuteFencedAsync(WriteAsync) : WriteAsync(CancellationToken.None);

        Task WriteAsync(CancellationToken token) => shop.Database.ExecuteSqlRawAsync(Insert + " DEFAULT VALUES", token);
    });

    /// <summary>A real server refuses to begin a transaction while a query is open. Only the procedure may write.</summary>
    [Fact]
    public Task Queries_can_be_nested() => InWorkAsync(hasMars: true, work: async (server, shop) =>
    {
        IQueryable<int>[] queries =
        [
            shop.Orders.OrderBy(order => order.Id).Take(10).Select(order => order.Text.Length).Distinct(),
            shop.Database.SqlQueryRaw<int>("SELECT last_update FROM orders WHERE deleted = 0").TagWith("a tag"),
        ];

        foreach (IQueryable<int> outer in queries.Prepend(shop.Database.SqlQueryRaw<int>("EXEC list_orders")))
        {
            await foreach (int _ in outer.AsAsyncEnumerable())
            {
                foreach (IQueryable<int> inner in queries) (await inner.ToListAsync()).ShouldBe(inner.ToList());
            }
        }

        server.BegunTransactions.ShouldBe(1);
    });

    [Fact]
    public Task A_raw_query_that_may_write_is_fenced() => InWorkAsync(async (server, shop) =>
    {
        string[] statements =
        [
            "select_orders", "-- SELECT \nclaim_orders", "SELECT 1 exec claim_orders", "SELECT 1DELETE orders",
            "SELECT * INTO archive FROM orders", "SELECT NEXT VALUE FOR numbers", "SELECT 1; PRAGMA user_version = 2",
            "WITH due AS (SELECT * FROM orders) UPDATE due SET text = '' OUTPUT inserted.id",
        ];
        server.Raise(Successor);

        foreach (string statement in statements)
            await Should.ThrowAsync<FenceRefusedException>(() => shop.Database.SqlQueryRaw<int>(statement).ToListAsync(), statement);
    });

    private static async Task InWorkAsync(Func<SqlServerStandIn, Shop, Task> work, bool hasMars = false)
    {
        await using SqlServerStandIn server = new(hasMars);
        TaskCompletionSource<Task> started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host = Leader.Build(Successor.Scope, election => election
            .FenceDbContext<Shop>(new() { Dialect = SqlDialect.SqlServer })
            .RunWhileLeader((services, _, lost) =>
            {
                started.TrySetResult(
                    Task.Run(() => SqlClientClose.TrackAsync(() => work(server, services.GetRequiredService<Shop>())), lost));
                return Task.Delay(Timeout.Infinite, lost);
            })
            .Services.AddDbContext<Shop>(options => options.UseSqlServer(server.ConnectionString)));
        await host.StartAsync();
        // The deadline covers all rounds of a test, and the long run has many more.
        await started.Task.Unwrap().WaitAsync(TestRun.Choose(1, 10) * Eventually.Deadline);
        await host.StopAsync();
    }

    private static async Task ShouldLoseAsync(Shop shop, Func<Task> write)
    {
        await Should.ThrowAsync<Exception>(write);
        var connection = (SqlConnection)shop.Database.GetDbConnection();
        await SqlClientClose.WaitAsync(connection);
        // Without a spare session, OpenAsync completes on another thread.
        SqlConnection.ClearPool(connection);
    }

    private static async Task<int> SaveAsync(Shop shop, bool isAsync) => isAsync ? await shop.SaveChangesAsync() : shop.SaveChanges();

    private static async Task<int> WriteWithDapperAsync(Shop shop, bool isAsync)
    {
        DbConnection connection = shop.Database.GetDbConnection();
        return isAsync ? await connection.ExecuteAsync($"{Insert} DEFAULT VALUES") : connection.Execute($"{Insert} DEFAULT VALUES");
    }
}
