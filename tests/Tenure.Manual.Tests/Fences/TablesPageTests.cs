using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Manual.Tests.Fences;

/// <summary>Runs both recipes of docs/reference/tables.md, for a service whose user may not create tables.</summary>
public sealed class TablesPageTests
{
    [SkippableFact]
    public Task The_model_creates_all_that_the_service_needs() => ShouldRunAfterAsync(async server =>
    {
        await using ShopContext admin = new(
            new DbContextOptionsBuilder<ShopContext>().UseNpgsql(server.ConnectionString).UseTableGuards().Options);
        await admin.Database.EnsureCreatedAsync();
    });

    [SkippableFact]
    [Trait("Category", "All")]
    public Task The_script_creates_all_that_the_service_needs() => ShouldRunAfterAsync(async server =>
    {
        using TempFolder folder = new();
        Dictionary<string, string> admin = new() { ["PGHOST"] = "127.0.0.1", ["PGPORT"] = $"{server.Port}", ["PGUSER"] = "postgres" };
        (await new ManualPage("docs/reference/tables.md").RunShellAsync(0, folder.FullName, admin)).ShouldSucceed();
    });

    private static async Task ShouldRunAfterAsync(Func<PostgresServer, Task> createTables)
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await server.AskAsync("CREATE ROLE app LOGIN");
        await createTables(server);
        await server.AskAsync("CREATE TABLE notes (text text); GRANT INSERT ON notes TO app");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(server.ConnectionStringOf("app")));
        builder.Services.AddTenure<ShopContext>("shop").Configure(options => options.CreateTables = false);
        builder.Services.AddTenure<ShopContext>("shop")
            .SeedAtStartup<ShopContext>("seed", version: "1", (db, token) => db.WriteAsync("seed", token))
            .RunWhileLeader<ShopContext>("work", (db, token) => db.WriteAsync("work", token))
            .AddAtomicJob<ShopContext>("job", "@every 1s", (db, token) => db.WriteAsync("job", token));
        using IHost host = builder.Build();

        await host.StartAsync();

        await Eventually.IsTrueAsync("all have written", async _ => await server.AskAsync("SELECT count(DISTINCT text) FROM notes") is 3L);
        await host.StopAsync();
    }

    private sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public Task<int> WriteAsync(string text, CancellationToken token) =>
            Database.ExecuteSqlAsync($"INSERT INTO notes VALUES ({text})", token);

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.HasTenureTables(new() { GrantTo = "app" });
    }
}
