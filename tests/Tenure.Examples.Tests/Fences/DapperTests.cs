using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace Tenure.Examples.Tests;

public sealed class DapperTests(SharedPostgres postgres) : PostgresExampleHost(postgres)
{
    [SkippableFact]
    public async Task Jobs_have_a_connection_and_a_factory_without_EF_Core()
    {
        string connectionString = await CreateShopAsync(new Cart());
        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(connectionString));
        builder.Services.AddTenure("shop")
            .AddJob<Carts>("prune-carts", "@hourly", (job, _) => job.PruneAsync());
        builder.Services.AddScoped<ConnectionFactory>();
        builder.Services.AddTenure("shop").AddJob<ConnectionFactory>("add-cart", "@never", async (factory, token) =>
        {
            await using DbConnection connection = await factory.OpenAsync(token);
            await connection.ExecuteAsync("INSERT INTO carts VALUES (9, 'acme', false, now())");
        });
        await StartAsync();

        await RunAsync("prune-carts");
        await RunAsync("add-cart");

        await ShopAsync("only the new cart exists", shop => shop.Carts.Single().Id == 9);
    }

    [SkippableFact]
    public async Task An_audit_outlasts_the_failure_of_an_atomic_job()
    {
        string connectionString = await CreateShopAsync();
        await using NpgsqlConnection connection = new(connectionString);
        await connection.ExecuteAsync("CREATE TABLE audit (text text)");
        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(connectionString));
        builder.Services.AddTenure("shop").AddAtomicJob<DbDataSource>("audited", "@never", async (database, _) =>
        {
            string text = "begun";
            using (Leadership.Suppress())
            {
                await using DbConnection log = await database.OpenConnectionAsync();
                await log.ExecuteAsync("INSERT INTO audit (text) VALUES (@text)", new { text });
            }

            throw new InvalidOperationException("no paper");
        }, options => options.Attempts = 1);
        await StartAsync();

        await RunAsync("audited", RunResult.Failed);

        (await connection.QueryAsync<string>("SELECT text FROM audit")).ShouldBe(["begun"]);
    }

    [Fact]
    public async Task A_job_has_a_connection_to_the_database_of_a_context()
    {
        AddShopContext(new Cart());
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Carts>("prune-carts", "@hourly", (job, _) => job.PruneAsync());
        await StartAsync();

        await RunAsync("prune-carts");

        await ShopAsync("the cart is gone", shop => !shop.Carts.Any());
    }

    [Fact]
    public async Task A_job_uses_the_connection_of_its_context()
    {
        AddShopContext(new Cart());
        builder.Services.AddTenure<ShopContext>("shop").AddJob<ShopContext>("prune-carts", "@never", async (db, token) =>
        {
            await db.Database.ExecuteFencedAsync(_ => db.Database.GetDbConnection().ExecuteAsync(
                "DELETE FROM carts WHERE abandoned", transaction: db.Database.CurrentTransaction!.GetDbTransaction()), token);
        });
        await StartAsync();

        await RunAsync("prune-carts");

        await ShopAsync("the cart is gone", shop => !shop.Carts.Any());
    }

    internal sealed class Carts(DbConnection connection)
    {
        public Task PruneAsync() => connection.ExecuteAsync("DELETE FROM carts WHERE abandoned");
    }

    internal sealed class ConnectionFactory(DbDataSource database)
    {
        public ValueTask<DbConnection> OpenAsync(CancellationToken token) => database.OpenConnectionAsync(token);
    }
}
