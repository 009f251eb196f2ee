using System.Data.Common;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Every way in which a context can change the orders.</summary>
internal static class WaysToWrite
{
    private const string Insert = "INSERT INTO orders (text) VALUES ('new')";

    /// <summary>MySQL has no RETURNING.</summary>
    private const string InsertAndSelect = $"{Insert}; SELECT * FROM orders";

    public static Dictionary<string, Func<Shop, Task>> Everywhere { get; } = new()
    {
        ["SaveChangesAsync of one statement"] = shop => shop.AddOrderAsync("new"),
        ["SaveChanges of one statement"] = Sync(shop =>
        {
            shop.Remove(shop.Orders.Single());
            shop.SaveChanges();
        }),
        ["SaveChangesAsync of several statements without a transaction"] = async shop =>
        {
            shop.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never;
            (await shop.Orders.SingleAsync()).Text = "changed";
            await shop.AddOrderAsync("new");
        },
        ["ExecuteUpdateAsync"] = shop => shop.Orders.ExecuteUpdateAsync(set => set.SetProperty(order => order.Text, "changed")),
        ["ExecuteDelete"] = Sync(shop => shop.Orders.ExecuteDelete()),
        ["ExecuteSqlAsync"] = shop => shop.Database.ExecuteSqlAsync($"INSERT INTO orders (text) VALUES ({"new"})"),
        ["ExecuteSqlRaw"] = Sync(shop => shop.Database.ExecuteSqlRaw(Insert)),
        ["FromSql, asynchronous"] = async shop => (await shop.Orders.FromSqlRaw(InsertAndSelect).ToListAsync()).Count.ShouldBe(2),
        ["FromSql, not read to its end"] = Sync(shop => _ = shop.Orders.FromSqlRaw(InsertAndSelect).AsEnumerable().First()),
        ["SqlQuery"] = shop => shop.Database.SqlQueryRaw<string>($"{Insert}; SELECT text FROM orders").ToListAsync(),
        ["BeginTransactionAsync"] = shop => shop.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            await shop.AddOrderAsync("new");
            await transaction.CommitAsync();
        }),
        ["BeginTransaction"] = Sync(shop => shop.Database.CreateExecutionStrategy().Execute(() =>
        {
            using var transaction = shop.Database.BeginTransaction();
            shop.Orders.ExecuteDelete();
            transaction.Commit();
        })),
        ["UseTransactionAsync"] = shop => shop.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await shop.Database.OpenConnectionAsync();
            await using DbTransaction transaction = await shop.Database.GetDbConnection().BeginTransactionAsync();
            await using var used = await shop.Database.UseTransactionAsync(transaction);
            await shop.AddOrderAsync("new");
            await transaction.CommitAsync();
        }),
    };

    public static Dictionary<string, Func<Shop, Task>> OnPostgres { get; } = new()
    {
        ["UPDATE with RETURNING"] = shop => shop.Orders.FromSqlRaw("UPDATE orders SET text = 'changed' RETURNING *").ToListAsync(),
        ["a query that composes on a function"] = shop => shop.Database.SqlQueryRaw<int>("SELECT unmapped() AS \"Value\"").SingleAsync(),
        ["a function before a comment"] = shop => shop.Database.SqlQueryRaw<int>("SELECT unmapped/**/() AS \"Value\"").SingleAsync(),
        ["a view that calls a function"] = shop => shop.Database.SqlQueryRaw<int>("select * from adding").SingleAsync(),
        ["a view after a comma"] = shop => shop.Database.SqlQueryRaw<int>("select * from (select 1) one, adding").SingleAsync(),
        ["a view in parentheses"] = shop =>
            shop.Database.SqlQueryRaw<int>("select * from (adding cross join (select 1) one)").SingleAsync(),
        ["a view after TABLE"] = shop => shop.Database.SqlQueryRaw<int>("select 1 as \"Value\" union table adding").CountAsync(),
        ["a mapped function"] = shop => shop.Orders.Select(order => Shop.AddOrder()).ToListAsync(),
    };

    private static Func<Shop, Task> Sync(Action<Shop> write) => shop =>
    {
        write(shop);
        return Task.CompletedTask;
    };
}
