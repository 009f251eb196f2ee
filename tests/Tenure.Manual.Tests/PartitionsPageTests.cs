using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Manual.Tests;

/// <summary>Runs the kinds of groups of docs/reference/groups.md, with its examples unchanged.</summary>
public sealed class PartitionsPageTests
{
    [Fact]
    public void The_examples_are_the_code_of_tests() => new ManualPage("docs/reference/groups.md").ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/PartitionsPageTests.cs", "tests/Tenure.Manual.Tests/RoutingPageTests.cs");

    [SkippableFact]
    public async Task Each_tenant_is_relayed_under_its_own_fence_also_one_that_is_added_later()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        string connectionString = server.ConnectionString;
        WebApplicationBuilder builder = Builder();
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connectionString));
        builder.Services.AddLeaderElection("outbox")
            .UsePostgres(connectionString)
            .FenceDbContext<ShopContext>()
            .RunForEachName<TenantRelay, Tenants>();
        await using WebApplication app = builder.Build();
        RouteGroupBuilder admin = app.MapGroup("/admin/outbox");   // add RequireAuthorization
        admin.MapGet("/owner/{tenant}", async (string tenant, PartitionGroup group) =>
            (await group.GetAsync()).OwnerOf(tenant)?.CandidateId);
        admin.MapPost("/tenants-changed", (PartitionGroup group) => group.RefreshNames());
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
        await db.Database.EnsureCreatedAsync();
        await db.Database.OpenConnectionAsync();
        await SqlFence.ForGroup("outbox").ProvisionAsync(db.Database.GetDbConnection());
        await app.StartAsync();
        using HttpClient client = app.GetTestClient();

        foreach (string name in (string[])["acme", "globex"])
        {
            db.AddRange(new Tenant { Name = name }, new Message { Tenant = name });
            await db.SaveChangesAsync();
            (await client.PostAsync("/admin/outbox/tenants-changed", null)).EnsureSuccessStatusCode();
            await Eventually.IsTrueAsync($"{name} is relayed", token => db.Outbox.AllAsync(message => message.IsRelayed, token));
        }

        (await client.GetStringAsync("/admin/outbox/owner/acme")).ShouldContain($"{Environment.ProcessId}");
        (await server.AskAsync("SELECT count(*) FROM tenure_fence WHERE number > 0")).ShouldBe(2L);
        await app.StopAsync();
    }

    [Fact]
    public async Task Lambdas_run_for_all_partitions_and_for_one_place_in_a_test()
    {
        const string connectionString = "not read, because the election is in memory";
        WebApplicationBuilder builder = Builder();
        Queues queues = new();
        builder.Services.AddSingleton(queues);
        builder.Services.AddLeaderElection("orders")
            .UsePostgres(connectionString)
            .RunForEachPartition(64, (services, partition, leadership, lost) =>
                services.GetRequiredService<Queues>().ConsumeAsync($"orders-{partition.Number}", lost));

        builder.Services.AddLeaderElection("crawler")
            .UsePostgres(connectionString)
            .RunOnAtMost(2, (services, place, leadership, lost) =>
                services.GetRequiredService<Queues>().ConsumeAsync("pages", lost));
        builder.Services.UseInMemoryElections();
        builder.Services.ConfigureAll<GroupOptions>(group => group.SettleTime = TimeSpan.Zero);
        await using WebApplication app = builder.Build();

        await app.StartAsync();

        await Eventually.IsTrueAsync("all queues are consumed", () => queues.Consumed.Distinct().Count() == 65);
        queues.Consumed.ShouldContain("orders-63");
        await app.StopAsync();
    }

    private static WebApplicationBuilder Builder()
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        return builder;
    }

    internal sealed class Tenants(ShopContext db) : INameSource
    {
        public async Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) =>
            await db.Tenants.Select(tenant => tenant.Name).ToListAsync(cancellationToken);
    }

    internal sealed class TenantRelay(ShopContext db) : IPartitionWork
    {
        public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
        {
            using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
            while (await timer.WaitForNextTickAsync(lost))
            {
                await db.Outbox.Where(message => message.Tenant == partition.Name && !message.IsRelayed)
                    .ExecuteUpdateAsync(set => set.SetProperty(message => message.IsRelayed, true), lost);   // fenced
            }
        }
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<Tenant> Tenants => Set<Tenant>();

        public DbSet<Message> Outbox => Set<Message>();
    }

    internal sealed class Tenant
    {
        public long Id { get; set; }

        public required string Name { get; set; }
    }

    internal sealed class Message
    {
        public long Id { get; set; }

        public required string Tenant { get; set; }

        public bool IsRelayed { get; set; }
    }

    /// <summary>A stand-in for a message broker.</summary>
    private sealed class Queues
    {
        public ConcurrentQueue<string> Consumed { get; } = [];

        public Task ConsumeAsync(string queue, CancellationToken cancellationToken)
        {
            Consumed.Enqueue(queue);
            return new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }
    }
}
