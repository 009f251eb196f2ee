using System.Net;

namespace Tenure.Examples.Tests;

public sealed class LeaderWorkTests : ExampleHost
{
    [Fact]
    public async Task A_hosted_service_and_a_method_run_on_the_leader()
    {
        AddShopContext(new Cart());
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<CartExpiry>("expiry");   // in place of AddHostedService<CartExpiry>()
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<PriceFeed>("prices", (feed, token) => feed.ListenAsync(token));
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(30)));
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.Configure(options => options.CheckClock = false));
        WebApplication app = builder.Build();
        app.MapGet("/leader", ([FromKeyedServices("expiry")] ILeaderStatus status) =>
            new { status.IsLeader, status.Leader?.CandidateId });
        await StartAsync(app);

        await ShopAsync("the cart has expired", shop => !shop.Carts.Any());
        await Outside.GetsAsync("batch");
        await RespondsAsync("/leader", """200 {"isLeader":true""");
    }

    [Fact]
    public async Task A_web_replica_only_observes()
    {
        AddShopContext();
        builder.Services.AddTenure<ShopContext>("shop").AddLeaderElection("expiry", election => election.ObserveOnly());
        await StartAsync();

        Services.GetRequiredKeyedService<ILeaderStatus>("expiry").IsLeader.ShouldBeFalse();
    }

    [Fact]
    public async Task A_leader_offers_a_fast_takeover()
    {
        AddShopContext(new OutboxMessage());
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<OutboxRelay>("outbox")
            .ConfigureElections(election => election.Configure(options => options.FastTakeover = true));
        builder.Services.AddTenure<ShopContext>("shop").ConfigureElections(election =>
            election.Configure(options => options.FastTakeoverEndpoint = IPEndPoint.Parse("0.0.0.0:7400")));

        // A test listens only on loopback, and on a free port.
        builder.Services.AddTenure<ShopContext>("shop").ConfigureElections(election =>
            election.Configure(options => options.FastTakeoverEndpoint = new(IPAddress.Loopback, 0)));
        await StartAsync();

        await Outside.GetsAsync("hello");
    }

    internal sealed class CartExpiry(IServiceScopeFactory scopes) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            using PeriodicTimer timer = new(TimeSpan.FromSeconds(5));
            do
            {
                await using AsyncServiceScope scope = scopes.CreateAsyncScope();
                var db = scope.ServiceProvider.GetRequiredService<ShopContext>();
                await db.Carts.Where(cart => cart.Expires < DateTime.UtcNow).ExecuteDeleteAsync(stoppingToken);
            }
            while (await timer.WaitForNextTickAsync(stoppingToken));
        }
    }

    private sealed class PriceFeed(Outside outside)
    {
        public async Task ListenAsync(CancellationToken token)
        {
            using Watchdog watchdog = Leadership.Current!.StartWatchdog(TimeSpan.FromMinutes(2));
            while (true)
            {
                await ImportBatchAsync(token);
                watchdog.ReportProgress();
            }
        }

        private Task ImportBatchAsync(CancellationToken token) =>
            outside.Calls.IsEmpty ? outside.CallAsync("batch") : Task.Delay(Timeout.Infinite, token);
    }
}
