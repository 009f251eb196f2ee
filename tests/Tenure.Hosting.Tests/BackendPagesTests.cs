using System.Text;
using Microsoft.Extensions.Configuration;
using Tenure.Redis.Tests;

namespace Tenure.Hosting.Tests;

/// <summary>Runs the examples with <c>AddTenure</c> of the pages in docs/backends. Only their addresses differ.</summary>
public sealed class BackendPagesTests(SharedPostgres shared) : IClassFixture<SharedPostgres>, IDisposable
{
    private const string ThisFile = "tests/Tenure.Hosting.Tests/BackendPagesTests.cs";

    private readonly TempFolder _folder = new();
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("README")]
    [InlineData("postgres")]
    [InlineData("redis")]
    [InlineData("others")]
    public void The_examples_are_the_code_of_tests(string page) =>
        Page(page).ShouldHaveItsCodeIn(
            ThisFile, "tests/Tenure.Objects.Tests/Elections/ElectionPagesTests.cs", "tests/Tenure.Consul.Tests/PageTests.cs");

    /// <summary>MySqlTutorialTests runs the other examples of that page.</summary>
    [Fact]
    public void MySQL_has_the_registration_and_the_job_of_PostgreSQL()
    {
        IReadOnlyList<string> postgres = Page("postgres").Blocks("csharp");

        Page("sql").Blocks("csharp", "Set up MySQL or MariaDB").Skip(1).ShouldBe([postgres[0].Split("\n\n")[1], postgres[1]]);
    }

    [SkippableFact]
    public async Task A_job_runs_on_PostgreSQL()
    {
        _builder.Configuration["ConnectionStrings:Shop"] = $"{(await shared.Server).ConnectionString};Database=direct";
        AddShopOnPostgres(_builder);

        using IHost host = await CleanUpAsync(_builder);

        await host.StopAsync();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_job_runs_behind_PgBouncer_and_listens_beside_it()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync("CREATE DATABASE pooled");
        await using Pooler pooler = await Pooler.StartAsync(server, sessions: 5, servesAll: true);
        HostApplicationBuilder builder = _builder;
        builder.Configuration["ConnectionStrings:Shop"] = $"{pooler.ConnectionString};Database=pooled";
        builder.Configuration["ConnectionStrings:ShopDirect"] = $"{server.ConnectionString};Database=pooled;Application Name=beside";
        AddShopOnPostgres(builder);
        builder.Services.AddTenure<ShopContext>("shop").ConfigureElections(election => election.UsePostgres<ShopContext>(
            postgres => postgres.ListenConnectionString = builder.Configuration.GetConnectionString("ShopDirect")));

        using IHost host = await CleanUpAsync(builder);

        await Eventually.IsTrueAsync("it listens at the server", async _ =>
            await server.AskAsync("SELECT true FROM pg_stat_activity WHERE application_name = 'beside'") is true);
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task A_job_runs_on_MariaDB()
    {
        await using MySqlServer server = await MySqlServer.StartMariaDbAsync();
        string connection = $"{server.AdminConnectionString};Database=shop";
        _builder.Services.AddDbContext<ShopContext>(options => options.UseMySql(connection, ServerVersion.Parse("10.11.19-mariadb")));
        AddShop(_builder);

        using IHost host = await CleanUpAsync(_builder);

        await host.StopAsync();
    }

    [SkippableFact]
    public async Task A_job_has_its_lease_in_Redis()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        HostApplicationBuilder builder = OnSqlite(_builder);
        builder.Configuration.AddJsonStream(SettingsOf("redis")).AddInMemoryCollection(
            [new("Redis:ConnectionString", server.Address), new("Redis:WaitIfMissing", "false")]);
        builder.Services.AddTenure<ShopContext>("shop").MigrateAtStartup();
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.UseRedis(builder.Configuration.GetSection("Redis")))
            .AddJob<Cleanup>("cleanup", "@hourly", (job, token) => job.RunAsync(token));

        using IHost host = await CleanUpAsync(builder);

        (await server.CliAsync("EXISTS", "shop:cleanup")).ShouldBe("1");
        await host.StopAsync();
    }

    [Fact]
    public async Task A_service_moves_from_its_database_to_etcd_with_one_repair()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 1));
        using (IHost before = await CleanUpAsync(AddSeededShop(_builder))) await before.StopAsync();
        HostApplicationBuilder builder = AddSeededShop(Host.CreateEmptyApplicationBuilder(null));
        builder.Configuration.AddJsonStream(SettingsOf("others"));
        foreach (IConfigurationSection endpoint in builder.Configuration.GetSection("Etcd:Endpoints").GetChildren())
            endpoint.Value = cluster.Endpoints;
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.UseEtcd(builder.Configuration.GetSection("Etcd")));
        using IHost host = builder.Build();
        await host.StartAsync().WaitAsync(Eventually.Deadline);

        RepairPlan plan = await host.Services.GetRequiredService<TenureRepair>().PlanAsync();
        await plan.ApplyAsync();

        plan.Steps.ShouldNotBeEmpty();
        await ShouldCleanUpAsync(host);
        await host.StopAsync();
    }

    private static ManualPage Page(string name) => new($"docs/backends/{name}.md");

    private static MemoryStream SettingsOf(string page) => new(Encoding.UTF8.GetBytes(Page(page).Blocks("json").Single()));

    private static void AddShopOnPostgres(HostApplicationBuilder builder)
    {
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Shop")));
        AddShop(builder);
    }

    private static void AddShop(HostApplicationBuilder builder)
    {
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .AddJob<Cleanup>("cleanup", "@hourly", (job, token) => job.RunAsync(token));
    }

    private static async Task<IHost> CleanUpAsync(HostApplicationBuilder builder)
    {
        IHost host = builder.Build();
        await host.StartAsync().WaitAsync(Eventually.Deadline);
        await ShouldCleanUpAsync(host);
        return host;
    }

    private static async Task ShouldCleanUpAsync(IHost host)
    {
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
        db.AddRange(new Cart(0, IsAbandoned: true), new Cart(0, IsAbandoned: false));
        await db.SaveChangesAsync();

        await host.Services.GetRequiredService<JobSet>().GetJob("cleanup").RunNowAsync();

        await Eventually.IsTrueAsync("the cart is deleted", token => db.Carts.AllAsync(cart => !cart.IsAbandoned, token));
        (await db.Carts.AnyAsync()).ShouldBeTrue();
    }

    private HostApplicationBuilder OnSqlite(HostApplicationBuilder builder)
    {
        builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        return builder;
    }

    /// <summary>A seed has a fence too, which must not keep the moved service from starting.</summary>
    private HostApplicationBuilder AddSeededShop(HostApplicationBuilder builder)
    {
        AddShop(OnSqlite(builder));
        builder.Services.AddTenure<ShopContext>("shop").SeedAtStartup<Cleanup>("carts", "1", (seed, token) => seed.RunAsync(token));
        return builder;
    }

    internal sealed class Cleanup(ShopContext db)
    {
        public Task RunAsync(CancellationToken token) => db.Carts.Where(cart => cart.IsAbandoned).ExecuteDeleteAsync(token);
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<Cart> Carts => Set<Cart>();
    }

    internal sealed record Cart(long Id, bool IsAbandoned);
}
