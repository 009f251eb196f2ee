namespace Tenure.Examples.Tests;

public sealed class TenantTests(SharedPostgres postgres) : PostgresExampleHost(postgres)
{
    [Fact]
    public async Task Each_tenant_has_a_job_and_a_loop()
    {
        AddShopContext(new Tenant("acme"), new Cart(), new Cart(Tenant: "globex"));
        AddTenants();
        builder.Services.AddTenure<ShopContext>("shop")
            .RunForEachTenant<Importer>("imports", (importer, tenant, token) => importer.RunAsync(tenant, token));
        WebApplication app = builder.Build();
        await StartAsync(app);

        await RunAsync("cleanup:acme");

        await ShopAsync("only the other tenant has a cart", shop => shop.Carts.Single().Tenant == "globex");
        await Outside.GetsAsync("imports for acme");

        await app.Services.GetRequiredService<JobSet>().GetJob("cleanup").PauseAsync();

        (await (await JobAsync("cleanup:acme")).GetStatusAsync())!.IsPaused.ShouldBeTrue();
    }

    [SkippableFact]
    public async Task Each_tenant_has_a_database()
    {
        string shop = await CreateShopAsync(new Tenant("acme"));
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(shop));
        AddTenants();
        builder.Services.AddDbContext<TenantContext>((services, options) =>
            options.UseNpgsql(ConnectionStringOf(services.GetRequiredService<CurrentTenant>().Id)));   // null without a tenant
        builder.Services.AddTenure<TenantContext>("shop").MigrateAtStartup();
        builder.Services.AddTenure<TenantContext>("shop").AddAtomicTenantJob<TenantContext>("billing", "@daily", (db, tenant, token) =>
        {
            db.Invoices.Add(new Invoice(Tenant: tenant));
            return db.SaveChangesAsync(token);
        });
        await StartAsync();

        await RunAsync("billing:acme");

        string? ConnectionStringOf(string? tenant) => tenant is null ? null : $"{shop}_{tenant}";
    }

    private void AddTenants()
    {
        builder.Services.AddScoped<CurrentTenant>();
        builder.Services.AddTenure<ShopContext>("shop")
            .UseTenants<TenantStore>(
                (store, token) => store.ListIdsAsync(token),
                enter: (services, tenant) => services.GetRequiredService<CurrentTenant>().Id = tenant)
            .AddTenantJob<Cleanup>("cleanup", "@daily", (job, tenant, token) => job.RunAsync(token));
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

    private sealed class TenantContext(DbContextOptions<TenantContext> options) : DbContext(options)
    {
        public DbSet<Invoice> Invoices => Set<Invoice>();
    }
}

internal sealed class TenantStore(ShopContext db)
{
    public Task<List<string>> ListIdsAsync(CancellationToken token) => db.Tenants.Select(tenant => tenant.Id).ToListAsync(token);
}

internal sealed class Importer(Outside outside)
{
    public Task RunAsync(string tenant, CancellationToken token) => outside.CallAsync($"imports for {tenant}");
}
