using System.Data.Common;
using System.Transactions;
using Dapper;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>The fence is raised in each database or schema that the work uses, before its first read there.</summary>
public sealed class TenantTests(PostgresDatabase postgres, MariaDatabase maria, SqliteDatabase sqlite)
    : IClassFixture<PostgresDatabase>, IClassFixture<MariaDatabase>, IClassFixture<SqliteDatabase>
{
    private readonly string _tenant = $"tenant_{Guid.NewGuid():n}";

    [SkippableTheory]
    [InlineData("LINQ")]
    [InlineData("synchronous")]
    [InlineData("Dapper")]
    [InlineData("open connection")]
    [InlineData("TransactionScope")]
    [InlineData("SET")]
    [InlineData("interceptor")]
    public async Task The_first_read_of_a_tenant_raises_its_fence(string way)
    {
        SearchPath path = new();
        await using Leader leader = await Leader.StartAsync(postgres, election => election.FenceDbContext<Shop>().Services
            .AddDbContext<Shop>(options => postgres.Configure(way == "interceptor" ? options.AddInterceptors(path) : options)));
        await leader.InWorkAsync(shop => shop.Orders.CountAsync());
        string tenant = await CreateSchemaAsync(leader.Election);
        await using NpgsqlConnection observer = new(tenant), open = new(tenant);
        await Task.WhenAll(observer.OpenAsync(), open.OpenAsync());

        await leader.InWorkAsync(async shop =>
        {
            path.Schema = _tenant;
            if (way == "open connection") shop.Database.SetDbConnection(open);
            else if (way is not ("SET" or "interceptor")) shop.Database.SetConnectionString(tenant);
            if (way == "SET") await shop.Database.OpenConnectionAsync();
            if (way == "SET") await shop.Database.ExecuteSqlAsync($"SELECT set_config('search_path', {_tenant}, false)");
            using TransactionScope? scope = way == "TransactionScope" ? new(TransactionScopeAsyncFlowOption.Enabled) : null;
            (way switch
            {
                "synchronous" => shop.Orders.Count(),
                "Dapper" => await shop.Database.GetDbConnection().ExecuteScalarAsync<int>("SELECT count(*) FROM orders"),
                _ => await shop.Orders.CountAsync(),
            }).ShouldBe(0);
        });

        (await new SqlFence(leader.Election).GetStatusAsync(observer)).Highest.ShouldBe(leader.Leadership.Token);
    }

    [SkippableTheory]
    [InlineData("no table")]
    [InlineData("no row")]
    [InlineData("read-only session")]
    [InlineData("read-only user")]
    public async Task The_work_reads_where_it_cannot_raise_a_fence_but_does_not_write(string reason)
    {
        await using Leader leader = await Leader.StartAsync(postgres);
        string tenant = await CreateSchemaAsync(reason switch { "no table" => null, "no row" => "other", _ => leader.Election });
        if (reason == "read-only session") tenant += ";Options=-c default_transaction_read_only=on";
        if (reason == "read-only user") tenant += ";Options=-c role=pg_read_all_data";

        await leader.InWorkAsync(async shop =>
        {
            shop.Database.SetConnectionString(tenant);
            (await Record.ExceptionAsync(() => shop.AddOrderAsync("unfenced"))).ShouldNotBeNull();
            (await shop.Orders.CountAsync()).ShouldBe(0);
        });
    }

    /// <summary>The setting does not stop an administrator, whose write would make a replica differ from its source.</summary>
    [SkippableFact]
    public async Task No_fence_is_raised_on_a_MariaDB_server_that_is_read_only()
    {
        await using Leader leader = await Leader.StartAsync(maria, election => election
            .FenceDbContext<Shop>(new() { PerTenant = true }).Services.AddDbContext<Shop>(options => maria.Configure(options)));
        await using Shop admin = maria.Open();
        string root = $"{admin.Database.GetConnectionString()};User ID=root;Password=";
        admin.Database.SetConnectionString(root);
        await admin.Database.OpenConnectionAsync();

        foreach (bool isReadOnly in (bool[])[true, false])
        {
            await admin.Database.GetDbConnection().ExecuteAsync($"SET GLOBAL read_only = {isReadOnly}");
            await leader.InWorkAsync(shop =>
            {
                shop.Database.SetConnectionString($"{root};Application Name={isReadOnly}");
                return shop.Orders.CountAsync();
            });
            (await new SqlFence(leader.Election).GetStatusAsync(admin.Database.GetDbConnection())).Highest
                .ShouldBe(isReadOnly ? null : leader.Leadership.Token);
        }
    }

    [Theory]
    [InlineData("throws")]
    [InlineData("no provider")]
    [InlineData("no connection string")]
    public async Task A_context_that_needs_a_tenant_is_named_at_startup_and_fenced_in_the_work(string withoutTenant)
    {
        await using Leader leader = await Leader.StartAsync(sqlite, election => election.FenceDbContext<Shop>().Services
            .AddScoped<Tenant>().AddDbContext<Shop>((services, options) =>
            {
                if (services.GetRequiredService<Tenant>().Name is not null) sqlite.Configure(options);
                else if (withoutTenant == "throws") throw new KeyNotFoundException("There is no tenant.");
                else if (withoutTenant == "no connection string") options.UseSqlite();
            }));
        leader.WorkServices.GetRequiredService<Tenant>().Name = "acme";
        Shop shop = leader.WorkServices.GetRequiredService<Shop>();

        await shop.AddOrderAsync("leader");
        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => shop.AddOrderAsync("stale"));
        leader.Warnings.ShouldHaveSingleItem().ShouldContain("Shop has no database outside the work");
    }

    [SkippableFact]
    public async Task The_example_of_the_manual_creates_the_database_of_a_tenant_that_is_added_at_run_time()
    {
        await postgres.ResetAsync();
        await using Shop catalog = postgres.Open(), tenant = postgres.Open();
        string server = catalog.Database.GetConnectionString()!;
        Tenants tenants = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(tenants).UseInMemoryElections();

        builder.Services.AddScoped<Tenant>();
        builder.Services.AddDbContext<Shop>((services, options) => options.UseNpgsql(
            new NpgsqlConnectionStringBuilder(server) { Database = services.GetRequiredService<Tenant>().Name }.ToString()));
        builder.Services.AddLeaderElection("billing")
            .UsePostgres(server)
            .FenceDbContext<Shop>(new() { PerTenant = true })
            .RunForEachName<Billing, Tenants>();

        using IHost host = builder.Build();
        await host.StartAsync();
        tenants.Names = [_tenant];
        tenant.Database.SetConnectionString($"{server};Database={_tenant}");
        await Eventually.IsTrueAsync("the tenant has its report", async token =>
        {
            host.Services.GetRequiredService<PartitionGroup>().RefreshNames();
            return await Record.ExceptionAsync(() => tenant.Reports.SingleAsync(token)) is null;
        });
        await host.StopAsync();
    }

    private async Task<string> CreateSchemaAsync(string? election)
    {
        await using Shop shop = postgres.Open();
        string tenant = $"{shop.Database.GetConnectionString()};Pooling=false;Search Path={_tenant}";
        shop.Database.SetConnectionString(tenant);
        await shop.Database.GetDbConnection()
            .ExecuteAsync($"CREATE SCHEMA {_tenant}; CREATE TABLE orders (LIKE public.orders INCLUDING ALL)");
        if (election is not null) await shop.Database.CreateFenceAsync(election);
        return tenant;
    }

    private sealed class Tenant
    {
        public string? Name { get; set; }
    }

    private sealed class Tenants : INameSource
    {
        public IEnumerable<string> Names { get; set; } = [];

        public Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) => Task.FromResult(Names);
    }

    private sealed class SearchPath : DbConnectionInterceptor
    {
        public string Schema { get; set; } = "public";

        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
            connection.ExecuteAsync($"SET search_path = {Schema}");
    }

#pragma warning disable IDE0040 // On the page, the class is not nested.
    sealed class Billing(Tenant tenant, IServiceProvider services) : IPartitionWork
    {
        public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
        {
            tenant.Name = partition.Name;
            Shop shop = services.GetRequiredService<Shop>();
            await ProvisionAsync(shop, lost);
            shop.Add(new Report { Orders = await shop.Orders.CountAsync(lost) });
            await shop.SaveChangesAsync(lost);
            await Task.Delay(Timeout.Infinite, lost);
        }
    }

    static Task ProvisionAsync(Shop shop, CancellationToken lost) => shop.Database.ExecuteUnfencedAsync(async token =>
    {
        await shop.Database.EnsureCreatedAsync(token);
        await shop.ProvisionGroupAsync("billing");
    }, lost);
}
