using System.Data.Common;
using System.Net;
using Dapper;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Manual.Tests.Work;

/// <summary>Runs the examples of docs/library/routing.md unchanged, on Kestrel and SQLite.</summary>
public sealed class RoutedPageTests : IDisposable
{
    private readonly ShopDatabase _shop = new();
    private readonly PortLease _first = PortLease.Take(), _second = PortLease.Take();
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose()
    {
        foreach (IDisposable each in (IDisposable[])[_client, _first, _second, _shop]) each.Dispose();
    }

    [Fact]
    public void The_examples_are_the_code_of_these_tests() => new ManualPage("docs/library/routing.md").ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task A_standby_responds_with_the_leaders_prices_and_the_writes_of_an_endpoint_are_fenced()
    {
        await using WebApplication leader = Replica(_first), standby = Replica(_second);
        await leader.StartAsync();
        await Eventually.IsTrueAsync("the first has prices", () => leader.Services.GetRequiredService<Prices>().Latest != "none");
        await standby.StartAsync();

        (await _client.GetStringAsync($"{standby.Urls.Single()}/prices")).ShouldBe("tea 3");
        await RaiseAsync(new SqlFence("prices"), "prices");
        (await PostAsync(standby, "/dapper")).ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await PostAsync(standby, "/context")).ShouldBe(HttpStatusCode.ServiceUnavailable);

        WebApplication Replica(PortLease port)
        {
            WebApplicationBuilder builder = _shop.NewReplica(port.Number);
            builder.Services.AddSingleton<Prices>();
            builder.Services.AddTenure<ShopContext>("shop")
                .RunWhileLeader<PriceFeed>("prices", (feed, token) => feed.ListenAsync(token))
                .AddLeaderElection("prices", election => election.ServeLeaderEndpoints());
            WebApplication app = builder.Build();
            app.MapGet("/prices", (Prices prices) => prices.Latest).RequireLeader();
            app.MapPost("/dapper", (DbConnection connection) => connection.ExecuteAsync("DELETE FROM Carts")).RequireLeader();
            app.MapPost("/context", (ShopContext db) => db.Carts.ExecuteDeleteAsync()).RequireLeader();
            return app;
        }
    }

    [Fact]
    public async Task Each_replica_reaches_the_tenants_owner_whose_write_is_fenced()
    {
        await using WebApplication a = Replica(_first), b = Replica(_second);
        await a.StartAsync();
        await b.StartAsync();
        _client.DefaultRequestHeaders.Add("Tenant", "acme");

        foreach (WebApplication app in (WebApplication[])[a, b])
        {
            (await PostAsync(app, "/tenants/acme/invoices")).ShouldBe(HttpStatusCode.OK);
            (await _client.GetStringAsync($"{app.Urls.Single()}/balance")).ShouldBe("imports/acme");
            (await _client.GetStringAsync($"{app.Urls.Single()}/usage?tenant=ACME")).ShouldBe("imports/acme");
        }

        await RaiseAsync(SqlFence.ForGroup("imports"), "imports/acme");
        (await PostAsync(b, "/tenants/acme/invoices")).ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await _shop.Context.Invoices.CountAsync()).ShouldBe(2);

        static string GetBalance() => Leadership.Current!.Token.Scope;

        static string GetUsage() => GetBalance();

        WebApplication Replica(PortLease port)
        {
            WebApplicationBuilder builder = _shop.NewReplica(port.Number);
            builder.Services.AddTenure<ShopContext>("shop").UseTenants<Importer>((_, _) => Task.FromResult<string[]>(["acme"]));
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
            return app;
        }
    }

    /// <summary>Acts as a successor that the replicas have not noticed yet.</summary>
    private async Task RaiseAsync(SqlFence fence, string scope)
    {
        await _shop.Context.Database.OpenConnectionAsync();
        await fence.RaiseAsync(_shop.Context.Database.GetDbConnection(), FencingToken.Create(scope, long.MaxValue / 2, "next"));
    }

    private async Task<HttpStatusCode> PostAsync(WebApplication app, string path)
    {
        using HttpResponseMessage response = await _client.PostAsync($"{app.Urls.Single()}{path}", content: null);
        return response.StatusCode;
    }

    private sealed class Prices
    {
        public string Latest { get; set; } = "none";
    }

    private sealed class PriceFeed(Prices prices)
    {
        public Task ListenAsync(CancellationToken token)
        {
            prices.Latest = "tea 3";
            return Task.Delay(Timeout.Infinite, token);
        }
    }

    /// <summary>It returns at once, and its replica still serves the tenant.</summary>
    private sealed class Importer(ShopContext db)
    {
        public Task<int> RunAsync(string tenant, CancellationToken token) => db.Carts.CountAsync(cart => cart.Tenant == tenant, token);
    }
}
