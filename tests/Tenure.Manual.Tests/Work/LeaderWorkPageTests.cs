using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Manual.Tests.Work;

/// <summary>Runs the examples of docs/library/leader-work.md unchanged, and the job that docs/fences/relay.md advises.</summary>
public sealed class LeaderWorkPageTests : IDisposable
{
    private readonly ShopDatabase _shop = new();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("docs/library/leader-work.md")]
    [InlineData("docs/library/hosted-services.md")]
    public void The_examples_are_the_code_of_tests(string page) => new ManualPage(page).ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/Work/LeaderWorkPageTests.cs",
        "tests/Tenure.EntityFrameworkCore.Tests/HostedServices/QuartzPageTests.cs");

    [Fact]
    public async Task A_background_service_deletes_expired_carts_on_the_replica_that_the_status_names()
    {
        await _shop.AddAsync(new Cart(1, DateTime.MinValue), new Cart(2, DateTime.MaxValue));
        WebApplicationBuilder builder = _shop.NewReplica();
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<CartExpiry>("expiry");   // in place of AddHostedService<CartExpiry>()
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(30)));
        await using WebApplication app = builder.Build();
        app.MapGet("/leader", ([FromKeyedServices("expiry")] ILeaderStatus status) =>
            new { status.IsLeader, status.Leader?.CandidateId });
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });

        await app.StartAsync();

        await Eventually.IsTrueAsync("one cart is left", async token => await _shop.Context.Carts.CountAsync(token) == 1);
        (await client.GetStringAsync($"{app.Urls.Single()}/leader")).ShouldStartWith("""{"isLeader":true,"candidateId":""");
        app.Services.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get("expiry").LeaseDuration.TotalSeconds.ShouldBe(30);
        await app.StopAsync();
    }

    [Fact]
    public async Task An_observer_knows_the_leader_that_started_after_it()
    {
        WebApplicationBuilder builder = _shop.NewReplica(), other = _shop.NewReplica();
        builder.Services.AddTenure<ShopContext>("shop").RunWhileLeader<CartExpiry>("expiry");
        builder.Services.AddTenure<ShopContext>("shop").AddLeaderElection("expiry", election => election.ObserveOnly());
        other.Services.AddTenure<ShopContext>("shop").AddLeaderElection("expiry");
        await using WebApplication observer = builder.Build(), leader = other.Build();
        ILeaderStatus status = observer.Services.GetRequiredService<ILeaderStatus>();

        await observer.StartAsync();
        await leader.StartAsync();

        await Eventually.IsTrueAsync("it knows the leader", () => status.Leader is not null);
        status.IsLeader.ShouldBeFalse();
        await Task.WhenAll(observer.StopAsync(), leader.StopAsync());
    }

    [Fact]
    public async Task A_method_with_a_watchdog_writes_its_batches()
    {
        WebApplicationBuilder builder = _shop.NewReplica();
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<PriceFeed>("prices", (feed, token) => feed.ListenAsync(token));
        await using WebApplication app = builder.Build();

        await app.StartAsync();

        await Eventually.IsTrueAsync("two batches are written", async token => await _shop.Context.Invoices.CountAsync(token) == 2);
        await app.StopAsync();
    }

    [Fact]
    public async Task A_job_that_drains_an_outbox_keeps_its_progress_after_a_failure_and_is_fenced()
    {
        await _shop.AddAsync(new Cart(1), new Cart(2), new Cart(3));
        Broker broker = new() { Refused = 2 };
        WebApplicationBuilder builder = _shop.NewReplica();
        builder.Services.AddSingleton(broker).AddWorkTester();
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<ProcessOutbox>("outbox", "@every 10s", (job, token) => job.Execute(token));
        await using WebApplication app = builder.Build();
        WorkTester tester = app.Services.GetRequiredService<WorkTester>();

        await Should.ThrowAsync<IOException>(() => tester.RunJobAsync("outbox"));
        broker.Refused = null;
        tester.IsFormerLeader = true;
        await Should.ThrowAsync<FenceRefusedException>(() => tester.RunJobAsync("outbox"));
        tester.IsFormerLeader = false;
        await tester.RunJobAsync("outbox");

        broker.Sent.ShouldBe([1, 2, 2, 3]);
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

    private sealed class PriceFeed(ShopContext db)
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

        private async Task ImportBatchAsync(CancellationToken token)
        {
            if (db.Invoices.Local.Count == 2) await Task.Delay(Timeout.Infinite, token);
            await db.Invoices.AddAsync(new Invoice(), token);
            await db.SaveChangesAsync(token);
        }
    }

    private sealed class Broker
    {
        public List<long> Sent { get; } = [];

        public long? Refused { get; set; }

        public void Send(long id) => Sent.Add(id == Refused ? throw new IOException("The broker is down.") : id);
    }

    /// <summary>The carts stand in for the outbox's messages.</summary>
    private sealed class ProcessOutbox(ShopContext db, Broker broker)
    {
        public async Task Execute(CancellationToken token)
        {
            foreach (Cart message in await db.Carts.OrderBy(cart => cart.Id).ToListAsync(token))
            {
                broker.Send(message.Id);
                db.Carts.Remove(message);
                await db.SaveChangesAsync(token);
            }
        }
    }
}
