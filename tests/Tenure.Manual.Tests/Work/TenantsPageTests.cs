using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Manual.Tests.Work;

/// <summary>Runs the examples of docs/library/tenants.md unchanged.</summary>
public sealed class TenantsPageTests
{
    [Fact]
    public void The_examples_are_the_code_of_these_tests() => new ManualPage("docs/library/tenants.md").ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task A_tenant_that_is_added_later_gets_its_job_and_its_loop()
    {
        using ShopDatabase shop = new();
        await shop.AddAsync(
            new Customer("acme"), new Cart(1, Tenant: "acme", IsAbandoned: true), new Cart(2, Tenant: "globex", IsAbandoned: true));
        WebApplicationBuilder builder = shop.NewReplica();
        AddTenants(builder);
        builder.Services.AddTenure<ShopContext>("shop")
            .RunForEachTenant<Importer>("imports", (importer, tenant, token) => importer.RunAsync(tenant, token));
        await using WebApplication app = builder.Build();
        await app.StartAsync();
        JobSet jobs = app.Services.GetRequiredService<JobSet>();

        await shop.AddAsync(new Customer("globex"));
        await jobs.RefreshAsync();
        app.Services.GetRequiredService<PartitionGroup>().RefreshNames();
        await jobs.GetJob("cleanup:globex").RunNowAsync();

        await Eventually.IsTrueAsync("its cart is deleted", token => shop.Context.Carts.AllAsync(cart => cart.Tenant != "globex", token));
        await Eventually.IsTrueAsync("both have imported", async token => await shop.Context.Invoices.CountAsync(token) == 2);
        await app.Services.GetRequiredService<JobSet>().GetJob("cleanup").PauseAsync();
        (await jobs.GetJob("cleanup:globex").GetStatusAsync())!.IsPaused.ShouldBeTrue();
        await app.StopAsync();
    }

    [SkippableFact]
    public async Task A_tenants_database_is_created_at_startup_and_has_its_atomic_job()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddWorkTester().AddDbContext<ShopContext>(options => options.UseNpgsql(server.ConnectionString));
        AddTenants(builder);
        builder.Services.AddDbContext<TenantContext>((services, options) =>
            options.UseNpgsql(ConnectionStringOf(services.GetRequiredService<CurrentTenant>().Id)));   // null without a tenant
        builder.Services.AddTenure<TenantContext>("shop").MigrateAtStartup();
        builder.Services.AddTenure<TenantContext>("shop").AddAtomicTenantJob<TenantContext>("billing", "@never", (db, tenant, token) =>
        {
            db.Invoices.Add(new Invoice(Tenant: tenant));
            return db.SaveChangesAsync(token);
        });
        await using WebApplication app = builder.Build();
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext catalog = scope.ServiceProvider.GetRequiredService<ShopContext>();
        await catalog.Database.EnsureCreatedAsync();
        await catalog.Tenants.AddAsync(new Customer("acme"));
        await catalog.SaveChangesAsync();

        await app.RunStartupStepsAsync();
        await app.Services.GetRequiredService<WorkTester>().RunJobAsync("billing", "acme");

        scope.ServiceProvider.GetRequiredService<CurrentTenant>().Id = "acme";
        (await scope.ServiceProvider.GetRequiredService<TenantContext>().Invoices.SingleAsync()).Tenant.ShouldBe("acme");
        (await catalog.Invoices.CountAsync()).ShouldBe(0);

        string? ConnectionStringOf(string? tenant) => tenant is null ? null : $"{server.ConnectionString};Database={tenant}";
    }

    private static void AddTenants(WebApplicationBuilder builder)
    {
        builder.Services.AddScoped<CurrentTenant>();
        builder.Services.AddTenure<ShopContext>("shop")
            .UseTenants<TenantStore>(
                (store, token) => store.ListIdsAsync(token),
                enter: (services, tenant) => services.GetRequiredService<CurrentTenant>().Id = tenant)
            .AddTenantJob<Cleanup>("cleanup", "@daily", (job, tenant, token) => job.RunAsync(token));
    }

    internal sealed class TenantStore(ShopContext db)
    {
        public Task<List<string>> ListIdsAsync(CancellationToken token) => db.Tenants.Select(tenant => tenant.Id).ToListAsync(token);
    }

    internal sealed class CurrentTenant
    {
        public string? Id { get; set; }
    }

    internal sealed class Cleanup(ShopContext db, CurrentTenant tenant)
    {
        public Task RunAsync(CancellationToken token) =>
            db.Carts.Where(cart => cart.Tenant == tenant.Id && cart.IsAbandoned).ExecuteDeleteAsync(token);
    }

    private sealed class Importer(ShopContext db)
    {
        public async Task RunAsync(string tenant, CancellationToken token)
        {
            await db.Invoices.AddAsync(new Invoice(Tenant: tenant), token);
            await db.SaveChangesAsync(token);
        }
    }

    private sealed class TenantContext(DbContextOptions<TenantContext> options) : DbContext(options)
    {
        public DbSet<Invoice> Invoices => Set<Invoice>();
    }
}
