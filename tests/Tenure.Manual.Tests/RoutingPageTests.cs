using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Manual.Tests;

/// <summary>Routes with <c>AddLeaderElection</c> on Kestrel and PostgreSQL, also through the gateway of docs/reference/groups.md.</summary>
public sealed class RoutingPageTests
{
    [SkippableFact]
    public async Task A_tenants_owner_writes_with_its_token()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        using PortLease first = PortLease.Take(), second = PortLease.Take(), third = PortLease.Take();
        await using WebApplication a = Member(server.ConnectionString, first), b = Member(server.ConnectionString, second);
        await using WebApplication app = Gateway(server.ConnectionString, third);
        await CreateTablesAsync(a);

        await Task.WhenAll(a.StartAsync(), b.StartAsync(), app.StartAsync());
        await Eventually.IsTrueAsync("the tenant's work runs", () =>
            ((WebApplication[])[a, b]).Any(host => host.Services.GetRequiredService<PartitionGroup>().FindLeadership("acme") is not null));
        using HttpClient client = new() { DefaultRequestHeaders = { { "Tenant", "acme" } } };
        foreach (WebApplication host in (WebApplication[])[a, b, app])
        {
            using HttpResponseMessage created = await client.PostAsync($"{host.Urls.Single()}/tenants/acme/invoices", null);
            (await created.Content.ReadAsStringAsync()).ShouldBe("billing/acme");
        }

        (await client.GetStringAsync($"{a.Urls.Single()}/balance")).ShouldBe("billing/acme");
        (await client.GetStringAsync($"{b.Urls.Single()}/usage?tenant=ACME")).ShouldBe("billing/acme");

        PartitionGroup group = app.Services.GetRequiredService<PartitionGroup>();
        GroupMember? owner = group.Current?.OwnerOf("acme");      // without a request
        Uri? address = owner is not null && await group.IsAliveAsync(owner) ? owner.Address : null;
        Leadership? own = group.FindLeadership("acme");           // null unless its work runs here

        own.ShouldBeNull();
        // A successor that the owner has not noticed yet raises the fence.
        await using var database = Npgsql.NpgsqlDataSource.Create(server.ConnectionString);
        IGroupFence fence = (IGroupFence)SqlFence.ForGroup("billing").Over(database);
        (await fence.RaiseAsync([FencingToken.Create("billing/acme", long.MaxValue / 2, "next")])).ShouldBeEmpty();
        using HttpResponseMessage late = await client.PostAsync($"{address}tenants/acme/invoices", null);
        late.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await server.AskAsync("""SELECT count(*) FROM "Invoices" """)).ShouldBe(3L);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_gateway_on_a_copy_sends_nothing_to_production()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        using PortLease first = PortLease.Take(), second = PortLease.Take();
        await using WebApplication production = Member(server.ConnectionString, first);
        await CreateTablesAsync(production);
        await production.StartAsync();
        PartitionGroup group = production.Services.GetRequiredService<PartitionGroup>();
        await Eventually.IsTrueAsync("the tenant's work runs", () => group.FindLeadership("acme") is not null);
        await server.AskAsync("CREATE DATABASE staging");
        string place = $"-h 127.0.0.1 -p {server.Port} -U postgres";
        (await Command.RunAsync("sh", ["-c", $"pg_dump {place} postgres | psql {place} staging"])).ShouldSucceed();
        await using WebApplication gateway = Gateway($"{server.ConnectionString};Database=staging", second);
        await gateway.StartAsync();
        PartitionGroup copy = gateway.Services.GetRequiredService<PartitionGroup>();
        GroupMember owner = (await copy.GetAsync()).Members.Single();
        await Eventually.IsTrueAsync("the copied lease has expired", async token => !await copy.IsAliveAsync(owner, token));
        using HttpClient client = new();

        using HttpResponseMessage response = await client.PostAsync($"{gateway.Urls.Single()}/tenants/acme/invoices", null);

        (await response.Content.ReadAsStringAsync()).ShouldContain("the lease of its owner has ended");
    }

    [Fact]
    public async Task Members_find_each_other()
    {
        InMemoryElections elections = new();
        using PortLease first = PortLease.Take(), second = PortLease.Take();
        await using WebApplication a = Peer(elections, first), b = Peer(elections, second);
        await Task.WhenAll(a.StartAsync(), b.StartAsync());
        PartitionGroup group = a.Services.GetRequiredService<PartitionGroup>();
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        CancellationToken cancellationToken = deadline.Token;
        Uri?[] peers = [];

        await foreach (GroupSnapshot snapshot in group.ObserveAsync(cancellationToken))
        {
            peers = [.. snapshot.Members.Select(member => member.Address)];
            if (peers.Length >= 2) break;
        }

        peers.Select(peer => peer!.Port).ShouldBe([first.Number, second.Number], ignoreOrder: true);
    }

    private static async Task CreateTablesAsync(WebApplication member)
    {
        await using AsyncServiceScope scope = member.Services.CreateAsyncScope();
        BillingContext billing = scope.ServiceProvider.GetRequiredService<BillingContext>();
        await billing.Database.EnsureCreatedAsync();
        await billing.Database.OpenConnectionAsync();
        await SqlFence.ForGroup("billing").ProvisionAsync(billing.Database.GetDbConnection());
    }

    private static WebApplicationBuilder Builder(PortLease port)
    {
        string url = $"http://127.0.0.1:{port.Number}";
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["--urls", url, "--ReplicaUrl", url]);
        builder.Logging.ClearProviders();
        return builder;
    }

    private static WebApplication Member(string connectionString, PortLease port)
    {
        WebApplicationBuilder builder = Builder(port);
        builder.Services.AddDbContext<BillingContext>(options => options.UseNpgsql(connectionString));

        builder.Services.AddLeaderElection("billing")
            .UsePostgres(connectionString)
            .FenceDbContext<BillingContext>()
            .RunForEachName<TenantWork, TenantList>()
            .ServeOwnerEndpoints();

        WebApplication app = builder.Build();

        app.MapPost("/tenants/{tenant}/invoices", async (string tenant, BillingContext billing) =>
        {
            billing.Invoices.Add(new Invoice { Tenant = tenant });
            await billing.SaveChangesAsync();   // fenced with the tenant's token
            return Leadership.Current!.Token.Scope;   // billing/acme
        }).RequireOwner("tenant");

        app.MapGet("/balance", () => Leadership.Current!.Token.Scope).RequireOwnerByHeader("Tenant");
        app.MapGet("/usage", () => Leadership.Current!.Token.Scope)
            .RequireOwner(context => context.Request.Query["tenant"].ToString().ToLowerInvariant());

        return app;
    }

    private static WebApplication Gateway(string connectionString, PortLease port)
    {
        WebApplicationBuilder builder = Builder(port);
        builder.Services.AddLeaderElection("billing").UsePostgres(connectionString).ObserveGroup().ServeOwnerEndpoints();
        WebApplication app = builder.Build();
        app.Map("/tenants/{tenant}/{**rest}", () => { }).RequireOwner("tenant");
        return app;
    }

    private static WebApplication Peer(InMemoryElections elections, PortLease port)
    {
        string connectionString = "Host=127.0.0.1";   // The group is in memory.
        WebApplicationBuilder builder = Builder(port);
        builder.Services.UseInMemoryElections(elections);

        builder.Services.AddLeaderElection("web", options => options.Address = new Uri(builder.Configuration["ReplicaUrl"]!))
            .UsePostgres(connectionString)
            .JoinGroup();

        return builder.Build();
    }

    private sealed class TenantWork : IPartitionWork
    {
        public Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost) => Task.Delay(Timeout.Infinite, lost);
    }

    private sealed class TenantList : INameSource
    {
        public Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IEnumerable<string>>(["acme"]);
    }

    private sealed class BillingContext(DbContextOptions<BillingContext> options) : DbContext(options)
    {
        public DbSet<Invoice> Invoices => Set<Invoice>();
    }

    private sealed class Invoice
    {
        public int Id { get; set; }

        public required string Tenant { get; set; }
    }
}
