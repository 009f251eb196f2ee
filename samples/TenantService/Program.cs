// A web service with a database for each tenant. One replica owns a tenant: it takes its orders, and ships them.
//
//     export ASPNETCORE_ENVIRONMENT=Development
//     dotnet run -- setup                          once: creates the catalog of tenants
//     dotnet run -- --urls http://localhost:5001   a replica; start three, on different ports
//     curl -X PUT localhost:5001/admin/tenants/acme
//     curl -X POST 'localhost:5002/tenants/acme/orders?product=tea'
//     curl localhost:5003/tenants/acme/orders
//
// The page is http://localhost:5001/admin/tenure. The connection string is in appsettings.json.

using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using Tenure;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args is ["setup", .. var rest] ? rest : args);
string server = builder.Configuration.GetConnectionString("Catalog")!;

builder.Services.AddDbContext<Catalog>(options => options.UseNpgsql(server));
// A tenant's work and its requests run with its leadership, whose scope is "shop/NAME".
builder.Services.AddDbContext<Shop>(options => options.UseNpgsql(
    Leadership.Current is { } owner ? DatabaseOf(owner.Token.Scope["shop/".Length..]) : null));

builder.Services.AddLeaderElection("shop")
    .UsePostgres(server)
    .FenceDbContext<Shop>(new() { PerTenant = true })
    .RunForEachName<Shipping, TenantList>()
    .ServeOwnerEndpoints();
builder.Services.AddHealthChecks().AddGroupReadiness("shop", tags: ["ready"]);

await using WebApplication app = builder.Build();

if (args is ["setup", ..])
{
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<Catalog>().Database.EnsureCreatedAsync();
    return;
}

// The first is for the load balancer and the deployment, and the second for monitoring.
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapHealthChecks("/health", new() { Predicate = check => !check.Tags.Contains("ready") });

// Any replica accepts these requests, and the tenant's owner serves them. Check that the caller may use the tenant.
RouteGroupBuilder orders = app.MapGroup("/tenants/{tenant}/orders").RequireOwner("tenant");
orders.MapGet("", (Shop shop) => shop.Orders.OrderBy(order => order.Id).ToListAsync());
orders.MapPost("", async (string product, Shop shop) =>
{
    Order order = shop.Add(new Order { Product = product }).Entity;
    await shop.SaveChangesAsync();
    return order.Id;
});

// Give the group and the page your operators' policy with RequireAuthorization. Until the page has one, the host starts only
// in Development.
RouteGroupBuilder admin = app.MapGroup("/admin");
admin.MapTenure("/tenure");
admin.MapPut("/tenants/{name}", async (string name, Catalog catalog, Shop shop, PartitionGroup group) =>
{
    if (!Regex.IsMatch(name, @"\A[a-z0-9-]{1,40}\z")) return Results.BadRequest("Use 1 to 40 of a-z, 0-9 and '-'.");
    shop.Database.SetConnectionString(DatabaseOf(name));
    await shop.Database.EnsureCreatedAsync();   // with the guard and the fence
    await catalog.Database.ExecuteSqlAsync($"""INSERT INTO "Tenants" VALUES ({name}) ON CONFLICT DO NOTHING""");
    group.RefreshNames();
    return Results.NoContent();
});
// This stops the tenant's work and its requests. Its database stays.
admin.MapDelete("/tenants/{name}", async (string name, Catalog catalog, PartitionGroup group) =>
{
    int removed = await catalog.Tenants.Where(tenant => tenant.Name == name).ExecuteDeleteAsync();
    group.RefreshNames();
    return removed > 0 ? Results.NoContent() : Results.NotFound();
});

await app.RunAsync();

// Each database has a pool of its own, so PostgreSQL's max_connections must grow with the number of tenants.
string DatabaseOf(string tenant) => new NpgsqlConnectionStringBuilder(server)
{
    Database = $"shop_{tenant}",
    MaxPoolSize = 4,
    ConnectionIdleLifetime = 10,
}.ToString();
