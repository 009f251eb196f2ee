using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Manual.Tests.Fences;

/// <summary>Runs the plain relay of docs/fences/relay.md, and the guarded model of docs/fences/guards.md.</summary>
public sealed class OutboxPageTests : IDisposable
{
    private readonly TempFolder _folder = new(inMemory: true);
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);
    private readonly Broker _broker = new();

    public OutboxPageTests()
    {
        _builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        _builder.Services.AddSingleton<IBroker>(_broker);
    }

    internal interface IBroker
    {
        Task PublishAsync(long id, string body, CancellationToken cancellationToken);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_relay_sends_a_message_again_if_it_stops_before_the_mark()
    {
        HostApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .RunWhileLeader<OutboxRelay>("outbox");   // in place of AddHostedService<OutboxRelay>()
        builder.Services.ConfigureAll<LeaderElectionOptions>(options => options.RetryDelay = TimeSpan.FromMilliseconds(50));
        using IHost host = builder.Build();
        ShopContext request = host.Services.GetRequiredService<ShopContext>();
        _broker.LosesNextResponse = true;

        await host.StartAsync();
        request.AddRange(new OutboxMessage { Body = "first" }, new OutboxMessage { Body = "second" });
        await request.SaveChangesAsync();
        await Eventually.IsTrueAsync("all are sent", token => request.Outbox.AllAsync(message => message.IsSent, token));
        await host.StopAsync();

        _broker.Bodies.ShouldBe(["first", "first", "second"]);
    }

    [Fact]
    public async Task Only_the_job_and_the_relay_change_their_tables()
    {
        HostApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .AddJob<Shipping>("shipping", "@every 1m", (job, token) => job.RunAsync(token))
            .RunWhileLeader<OutboxRelay>("outbox");
        using IHost host = builder.Build();
        ShopContext request = host.Services.GetRequiredService<ShopContext>();

        await host.StartAsync();
        ScheduledJob shipping = host.Services.GetRequiredService<JobSet>().GetJob("shipping");
        await Eventually.IsTrueAsync("the job exists", async token => await shipping.GetStatusAsync(token) is not null);
        await shipping.RunNowAsync();
        request.Add(new OutboxMessage { Body = "order" });
        await request.SaveChangesAsync();
        await Eventually.IsTrueAsync("the job has written", request.Shipments.AnyAsync);
        await Eventually.IsTrueAsync("the relay has written", token => request.Outbox.AnyAsync(message => message.IsSent, token));
        await host.StopAsync();

        (await Should.ThrowAsync<DbException>(request.Shipments.ExecuteDeleteAsync()))
            .Message.ShouldContain(new ManualPage("docs/fences/guards.md").Blocks("text").Single().Trim());
        await Should.ThrowAsync<DbException>(request.Outbox.ExecuteDeleteAsync());
    }

    internal sealed class OutboxRelay(ShopContext db, IBroker broker) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(250));
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                var pending = db.Outbox.Where(message => !message.IsSent).OrderBy(message => message.Id);
                foreach (OutboxMessage message in await pending.Take(100).ToListAsync(stoppingToken))
                {
                    stoppingToken.ThrowIfCancellationRequested();
                    Leadership.Current!.ThrowIfExpired();
                    await broker.PublishAsync(message.Id, message.Body, stoppingToken);
                    message.IsSent = true;
                    await db.SaveChangesAsync(stoppingToken);
                }

                db.ChangeTracker.Clear();
            }
        }
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<OutboxMessage> Outbox => Set<OutboxMessage>();

        public DbSet<Shipment> Shipments => Set<Shipment>();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Shipment>().WrittenOnlyByLeader("shop");
            modelBuilder.Entity<OutboxMessage>().WrittenOnlyByLeader("outbox", allowInserts: true);
        }
    }

    internal sealed class OutboxMessage
    {
        public long Id { get; set; }

        public required string Body { get; init; }

        public bool IsSent { get; set; }
    }

    internal sealed record Shipment(long Id);

    private sealed class Shipping(ShopContext db)
    {
        public Task<int> RunAsync(CancellationToken token)
        {
            db.Add(new Shipment(0));
            return db.SaveChangesAsync(token);
        }
    }

    private sealed class Broker : IBroker
    {
        public ConcurrentQueue<string> Bodies { get; } = [];

        public bool LosesNextResponse { get; set; }

        public Task PublishAsync(long id, string body, CancellationToken cancellationToken)
        {
            Bodies.Enqueue(body);
            if (!LosesNextResponse) return Task.CompletedTask;
            LosesNextResponse = false;
            throw new TimeoutException();
        }
    }
}
