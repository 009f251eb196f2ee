using Dapper;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Data.Sqlite;
using Npgsql;
using Respawn;

namespace Tenure.Examples.Tests;

public sealed class TestingTests(SharedPostgres postgres) : PostgresExampleHost(postgres)
{
    [Fact]
    public async Task A_job_bills_once_for_each_tick_and_never_as_a_former_leader()
    {
        await using SqliteConnection database = new("Data Source=:memory:");
        await database.OpenAsync();
        await using ServiceProvider services = new ServiceCollection()
            .AddDbContext<ShopContext>(options => options.UseSqlite(database))
            .AddShop()
            .AddWorkTester()
            .BuildServiceProvider();
        var db = services.GetRequiredService<ShopContext>();
        await db.Database.EnsureCreatedAsync();
        var tester = services.GetRequiredService<WorkTester>();

        await tester.RunJobAsync("billing");

        Assert.Single(db.Invoices);

        await db.Invoices.ExecuteDeleteAsync();
        await db.Database.ExecuteSqlAsync($"DELETE FROM tenure_fence_position");
        DateTimeOffset night = new(2026, 1, 31, 0, 0, 0, TimeSpan.Zero);
        await tester.RunJobAsync(new Tick("billing", night));
        await tester.RunJobAsync(new Tick("billing", night, attempt: 2));
        Assert.Single(db.Invoices);

        tester.IsFormerLeader = true;
        await Assert.ThrowsAsync<FenceRefusedException>(() => tester.RunJobAsync("billing"));
    }

    [Fact]
    public async Task The_host_of_a_factory_runs_its_job()
    {
        CreateShop(options => options.UseSqlite(SqliteFile));
        await using ShopFactory factory = new(SqliteFile);

        await using WebApplicationFactory<Program> app = factory.WithWebHostBuilder(
            host => host.ConfigureTestServices(services => services.AddWorkTester()));

        await app.Services.GetRequiredService<WorkTester>().RunJobAsync("billing");

        await ShopAsync("there is an invoice", shop => shop.Invoices.Count() == 1);
    }

    [SkippableFact]
    public async Task A_debugged_service_runs_after_Respawn_has_emptied_its_tables()
    {
        string connectionString = await CreateShopAsync(new Cart());
        builder.Environment.EnvironmentName = Environments.Development;
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connectionString)).AddShop();
        builder.Services.AddTenureDebugging();
        await StartAsync();
        await JobAsync("billing");
        await using NpgsqlConnection connection = new(connectionString);
        await connection.OpenAsync();

        Respawner respawner = await Respawner.CreateAsync(connection, new RespawnerOptions
        {
            TablesToIgnore = ["__EFMigrationsHistory", .. new TenureTables().Names(SqlDialect.PostgreSql)],
        });
        await connection.ExecuteAsync("SET tenure.bypass = on");   // only needed with guards
        await respawner.ResetAsync(connection);

        await RunAsync("billing");
        await ShopAsync("only the invoice exists", shop => shop.Invoices.Any() && !shop.Carts.Any());
    }

    /// <summary>Builds the page's application in place of the tutorial, which is this project's <c>Program</c>.</summary>
    private sealed class ShopFactory(string connectionString) : WebApplicationFactory<Program>
    {
        protected override IHostBuilder CreateHostBuilder() => new HostBuilder().ConfigureServices(
            services => services.AddDbContext<ShopContext>(options => options.UseSqlite(connectionString)).AddShop());

        protected override void ConfigureWebHost(IWebHostBuilder builder) =>
            builder.UseContentRoot(AppContext.BaseDirectory).Configure(_ => { });
    }
}

public static class ShopServices
{
    public static IServiceCollection AddShop(this IServiceCollection services)
    {
        services.AddTenure<ShopContext>("shop").AddAtomicJob<Billing>("billing", "@daily", (job, token) => job.RunAsync(token));
        return services;
    }
}

public sealed class Billing(ShopContext db)
{
    public async Task RunAsync(CancellationToken token)
    {
        db.Invoices.Add(new Invoice());
        await db.SaveChangesAsync(token);
    }
}
