using System.Transactions;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>The rows that combine several calls: transactions, scopes, settings and maintenance.</summary>
internal static class ExistingCode
{
    private const string Insert = "INSERT INTO orders (text) VALUES ('raw')";
    private const string Serializable = "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE";
    private const string SetTenant = "SET LOCAL app.tenant = 'acme'";
    private const string StoreLevel = "INSERT INTO orders (text) VALUES (current_setting('transaction_isolation'))";
    private const string StoreTenant = "INSERT INTO orders (text) VALUES (current_setting('app.tenant'))";

    public static IEnumerable<Operation> All =>
    [
        .. WaysToWrite.Everywhere.Select(way => Row(way.Key, Any, way.Value)),
        .. Scopes.Select(row => row with { Refusal = "cannot write in a TransactionScope", IsRefusedBy = IsMySql }),
        .. Transactions,
        .. Statements,
    ];

    private static Operation[] Scopes =>
    [
        Row("a completed TransactionScope", Any, shop => InScopeAsync(shop, completes: true)),
        Row("a TransactionScope that is rolled back", Any, shop => InScopeAsync(shop, completes: false)),
        Row("a TransactionScope of one thread", Any, shop =>
        {
            using TransactionScope scope = new();
            shop.Orders.Single().Text = "changed";
            shop.Add(new Order { Text = "new" });
            shop.SaveChanges().ShouldBe(2);
            scope.Complete();
            return Task.CompletedTask;
        }),
        Row("a suppressed TransactionScope in one that is rolled back", IsPostgres, async shop =>
        {
            using TransactionScope outer = new(TransactionScopeAsyncFlowOption.Enabled);
            using TransactionScope none = new(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
            await shop.AddOrderAsync("kept");
        }),
        Row("a TransactionScope with Enlist=false", IsPostgres, shop =>
        {
            shop.Database.SetConnectionString($"{shop.Database.GetConnectionString()};Enlist=false");
            return InScopeAsync(shop, completes: false);
        }),
        Row("EnlistTransaction", IsPostgres, async shop =>
        {
            using CommittableTransaction transaction = new();
            await shop.Database.OpenConnectionAsync();
            shop.Database.EnlistTransaction(transaction);
            await shop.AddOrderAsync("new");
            transaction.Commit();
        }),
    ];

    private static Operation[] Transactions =>
    [
        Row("a savepoint", shop => IsPostgres(shop) || IsSqlite(shop), async shop =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            await transaction.CreateSavepointAsync("first");
            await shop.Orders.ExecuteDeleteAsync();
            await transaction.RollbackToSavepointAsync("first");
            await shop.AddOrderAsync("new");
            await transaction.CommitAsync();
        }),
        InTransaction($"-- a comment\n{Serializable}", StoreLevel),
        InTransaction(SetTenant, "set transaction isolation level repeatable read;", StoreLevel, StoreTenant),
        InTransaction($"{Serializable}; {StoreLevel}"),
        InTransaction($"{Serializable}, READ ONLY", "SELECT count(*) FROM orders"),
        InTransaction(StoreTenant) with { AtStart = [SetTenant] },
        InTransaction(StoreTenant, Insert) with { AtStart = ["SELECT set_config('app.tenant', 'acme', true)", Insert] },
        InTransaction(StoreLevel, StoreTenant) with { AtStart = [SetTenant, Serializable] },
        InTransaction(Serializable, StoreTenant, StoreLevel) with { AtStart = [SetTenant] },
        Row("an interceptor's write that is rolled back", IsPostgres, shop =>
        {
            shop.Database.BeginTransaction().Dispose();
            return shop.Orders.ExecuteUpdateAsync(set => set.SetProperty(order => order.Text, "changed"));
        }) with { AtStart = [Insert] },
        Row("an isolation level after Dapper's write", IsPostgres, async shop =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            await shop.Database.GetDbConnection().ExecuteAsync(Insert);
            await Should.ThrowAsync<Npgsql.PostgresException>(() => shop.Database.ExecuteSqlRawAsync(Serializable));
        }),
        Row("a raw COMMIT in a TransactionScope", IsPostgres, async shop =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await shop.Database.ExecuteSqlRawAsync($"{Insert}; COMMIT");
        }) with { Refusal = "COMMIT in a TransactionScope" },
        Row("the first query of a database in a scope of one thread", shop => !IsSqlite(shop), shop =>
        {
            shop.Database.SetConnectionString($"{shop.Database.GetConnectionString()};Maximum Pool Size=7");
            using TransactionScope scope = new();
            shop.Database.OpenConnection();
            shop.Database.GetDbConnection().Execute(Insert);
            shop.Orders.Count().ShouldBe(2);
            return Task.CompletedTask;
        }),
        Row("the driver's transaction without UseTransaction", IsPostgres, async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            await using var transaction = await shop.Database.GetDbConnection().BeginTransactionAsync();
            await shop.Orders.ExecuteDeleteAsync();
        }) with { Refusal = "UseTransaction" },
    ];

    private static Operation[] Statements =>
    [
        InSession(IsPostgres, $"{Serializable}; {StoreLevel}"),
        InSession(IsPostgres, $"BEGIN ISOLATION LEVEL REPEATABLE READ; {StoreLevel}; COMMIT"),
        InSession(IsPostgres, "VACUUM (ANALYZE) orders", "REINDEX TABLE orders"),
        InSession(IsMySql, Serializable, Insert),
        InSession(IsSqlite, "VACUUM", "PRAGMA wal_checkpoint(TRUNCATE)"),
        InSession(IsSqlite, "PRAGMA foreign_keys = OFF", "INSERT INTO orders (text) SELECT * FROM pragma_foreign_keys"),
        InSession(Any, "BEGIN", Insert, "ROLLBACK") with { Refusal = "Use BeginTransaction" },
        InSession(IsPostgres, "-- import\nBEGIN; CREATE TEMP TABLE part () ON COMMIT DROP") with { Refusal = "a BEGIN without its end" },
        InSession(IsMySql, "SET autocommit=0", Insert, "ROLLBACK") with { Refusal = "a BEGIN without its end" },
        InSession(IsSqlite, "PRAGMA foreign_keys=OFF; DELETE FROM orders") with { Refusal = "as a command of its own" },
        InSession(IsPostgres, "SET app.tenant = a--, '\n; DELETE FROM orders --'"),
        InSession(IsPostgres, "DROP INDEX CONCURRENTLY IF EXISTS none_such") with { Refusal = "ExecuteUnfencedAsync" },
        InSession(IsPostgres, $"SET LOCAL app.tenant = 'a'; {Insert}"),
    ];

    private static bool Any(Shop _) => true;

    private static bool IsPostgres(Shop shop) => shop.Database.IsNpgsql();

    private static bool IsSqlite(Shop shop) => shop.Database.IsSqlite();

    private static bool IsMySql(Shop shop) => !IsPostgres(shop) && !IsSqlite(shop);

    private static Operation Row(string name, Func<Shop, bool> worksOn, Func<Shop, Task> run)
    {
        return new(name, RunAsync) { WorksOn = worksOn };

        async Task<object?> RunAsync(Shop shop)
        {
            await run(shop);
            return null;
        }
    }

    private static Operation InSession(Func<Shop, bool> worksOn, params string[] statements) =>
        Row(string.Join(" | ", statements), worksOn, async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            foreach (string statement in statements) await shop.Database.ExecuteSqlRawAsync(statement);
        });

    private static Operation InTransaction(params string[] statements) =>
        Row($"BeginTransaction | {string.Join(" | ", statements)}", IsPostgres, async shop =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            foreach (string statement in statements) await shop.Database.ExecuteSqlRawAsync(statement);
            await transaction.CommitAsync();
        });

    private static async Task InScopeAsync(Shop shop, bool completes)
    {
        using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
        (await shop.Orders.SingleAsync()).Text = "changed";
        (await shop.AddOrderAsync("new")).ShouldBe(2);
        (await shop.Database.ExecuteSqlRawAsync($"{Insert} -- a comment")).ShouldBe(1);
        (await shop.Database.SqlQueryRaw<string>("SELECT text FROM orders").ToListAsync()).Count.ShouldBe(3);
        (await shop.Orders.Where(order => order.Text == "new").ExecuteDeleteAsync()).ShouldBe(1);
        if (completes) scope.Complete();
    }
}
