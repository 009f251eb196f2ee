namespace Tenure.Examples.Tests;

public sealed class RoutingTests : ExampleHost
{
    [Fact]
    public async Task The_leader_serves_its_prices()
    {
        AddShopContext();
        builder.Services.AddSingleton<Prices>();
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<PriceFeed>("prices", (feed, token) => feed.ListenAsync(token))
            .AddLeaderElection("prices", election => election.ServeLeaderEndpoints());
        WebApplication app = builder.Build();
        app.MapGet("/prices", (Prices prices) => prices.Latest).RequireLeader();
        await StartAsync(app);

        await RespondsAsync("/prices", "200 3");
    }

    [Fact]
    public async Task The_owner_serves_its_tenant()
    {
        AddShopContext(new Tenant("acme"));
        builder.Services.AddTenure<ShopContext>("shop").UseTenants<TenantStore>((store, token) => store.ListIdsAsync(token));
        builder.Services.AddTenure<ShopContext>("shop")
            .RunForEachTenant<Importer>("imports", (importer, tenant, token) => importer.RunAsync(tenant, token))
            .ConfigureElections(election =>
            {
                if (election.Name == "imports") election.ServeOwnerEndpoints();
            });
        WebApplication app = builder.Build();
        app.MapPost("/tenants/{tenant}/invoices", async (string tenant, ShopContext db) =>
        {
            db.Invoices.Add(new Invoice { Tenant = tenant });
            await db.SaveChangesAsync();   // fenced
        }).RequireOwner("tenant");
        app.MapGet("/balance", GetBalance).RequireOwnerByHeader("Tenant");
        app.MapGet("/usage", GetUsage).RequireOwner(context => context.Request.Query["tenant"].ToString().ToLowerInvariant());
        await StartAsync(app);

        await RespondsAsync("/balance", "200 balance");
        await RespondsAsync("/usage?tenant=ACME", "200 usage");
        (await RequestAsync("/tenants/acme/invoices", method: HttpMethod.Post)).ShouldStartWith("200");
        await ShopAsync("the tenant has an invoice", shop => shop.Invoices.Single().Tenant == "acme");

        static string GetBalance() => "balance";

        static string GetUsage() => "usage";
    }

    private sealed class Prices
    {
        public int Latest { get; set; }
    }

    private sealed class PriceFeed(Prices prices)
    {
        public Task ListenAsync(CancellationToken token)
        {
            prices.Latest = 3;
            return Task.Delay(Timeout.Infinite, token);
        }
    }
}
