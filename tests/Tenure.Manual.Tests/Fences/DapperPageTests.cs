using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.Manual.Tests.Fences;

/// <summary>Runs the examples of docs/fences/sql.md, except that for Marten.</summary>
public sealed class DapperPageTests : IDisposable
{
    private readonly TempFolder _folder = new(inMemory: true);

    public void Dispose() => _folder.Dispose();

    [SkippableFact]
    public async Task A_job_without_EF_Core_is_fenced()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        string connectionString = server.ConnectionString;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(connectionString));
        builder.Services.AddTenure("shop")
            .AddJob<Carts>("prune-carts", "@hourly", (job, _) => job.PruneAsync());

        await ShouldPruneOnlyAsLeaderAsync(builder);
    }

    [SkippableFact]
    public async Task A_scoped_factory_opens_fenced_connections()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(server.ConnectionString));
        builder.Services.AddScoped<ConnectionFactory>();
        builder.Services.AddTenure("shop").AddJob<ConnectionFactory>("prune-carts", "@never", async (factory, token) =>
        {
            await using DbConnection connection = await factory.OpenAsync(token);
            await new Carts(connection).PruneAsync();
        });

        await ShouldPruneOnlyAsLeaderAsync(builder);
    }

    [Fact]
    public Task The_connection_goes_to_the_database_of_the_context()
    {
        HostApplicationBuilder builder = OnSqlite();
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Carts>("prune-carts", "@hourly", (job, _) => job.PruneAsync());

        return ShouldPruneOnlyAsLeaderAsync(builder);
    }

    [Fact]
    public Task The_connection_of_a_context_is_fenced_in_its_transaction()
    {
        HostApplicationBuilder builder = OnSqlite();
        builder.Services.AddTenure<ShopContext>("shop").AddJob<ShopContext>("prune-carts", "@never", async (db, token) =>
        {
            await db.Database.ExecuteFencedAsync(_ => db.Database.GetDbConnection().ExecuteAsync(
                "DELETE FROM carts WHERE abandoned", transaction: db.Database.CurrentTransaction!.GetDbTransaction()), token);
        });

        return ShouldPruneOnlyAsLeaderAsync(builder);
    }

    private static async Task ShouldPruneOnlyAsLeaderAsync(HostApplicationBuilder builder)
    {
        builder.Services.AddWorkTester();
        using IHost host = builder.Build();
        DbConnection request = host.Services.GetRequiredService<DbConnection>();
        await request.ExecuteAsync("CREATE TABLE carts AS SELECT true AS abandoned UNION SELECT false");
        WorkTester tester = host.Services.GetRequiredService<WorkTester>();

        tester.IsFormerLeader = true;
        await Should.ThrowAsync<FenceRefusedException>(tester.RunJobAsync("prune-carts"));
        (await request.ExecuteScalarAsync<int>("SELECT count(*) FROM carts")).ShouldBe(2);
        tester.IsFormerLeader = false;
        await tester.RunJobAsync("prune-carts");
        (await request.ExecuteScalarAsync<int>("SELECT count(*) FROM carts")).ShouldBe(1);
    }

    private HostApplicationBuilder OnSqlite()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        return builder;
    }

    internal sealed class Carts(DbConnection connection)
    {
        public Task PruneAsync() => connection.ExecuteAsync("DELETE FROM carts WHERE abandoned");
    }

    internal sealed class ConnectionFactory(DbDataSource database)
    {
        public ValueTask<DbConnection> OpenAsync(CancellationToken token) => database.OpenConnectionAsync(token);
    }

    private sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options);
}
