using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Manual.Tests;

/// <summary>Runs the example of <c>FenceDbContext</c> in docs/reference/fences.md, on guarded tables.</summary>
public sealed class EntityFrameworkPageTests
{
    [SkippableFact]
    public async Task The_leader_turns_a_message_into_a_shipment()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration["Election:LeaseDuration"] = "00:00:30";
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(server.ConnectionString));
        builder.Services.AddLeaderElection("outbox")
            .UsePostgres()
            .FenceDbContext<ShopContext>()
            .RunWhileLeader<Relay>()
            .Configure(builder.Configuration.GetSection("Election"));
        using IHost host = builder.Build();
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        ShopContext shop = scope.ServiceProvider.GetRequiredService<ShopContext>();
        await shop.Database.EnsureCreatedAsync();
        shop.Add(new OutboxMessage { OrderId = 7 });
        await shop.SaveChangesAsync();

        await host.StartAsync();
        await Eventually.IsTrueAsync("the message is relayed", token => shop.Outbox.AllAsync(message => message.IsRelayed, token));
        await host.StopAsync();

        (await shop.Shipments.SingleAsync()).OrderId.ShouldBe(7);
    }

    internal sealed class Relay(ShopContext context) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken cancellationToken)
        {
            using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(250));
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                await context.Database.ExecuteFencedAsync(async token =>
                {
                    var pending = context.Outbox.Where(message => !message.IsRelayed).OrderBy(message => message.Id);
                    foreach (OutboxMessage message in await pending.Take(100).ToListAsync(token))
                    {
                        context.Shipments.Add(new Shipment { OrderId = message.OrderId, Token = leadership.Token.Number });
                        message.IsRelayed = true;
                    }

                    await context.SaveChangesAsync(token);
                }, cancellationToken);
                context.ChangeTracker.Clear();
            }
        }
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<OutboxMessage> Outbox => Set<OutboxMessage>();

        public DbSet<Shipment> Shipments => Set<Shipment>();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Shipment>().WrittenOnlyByLeader("outbox");
            modelBuilder.Entity<OutboxMessage>().WrittenOnlyByLeader("outbox", allowInserts: true);
        }
    }

    internal sealed class OutboxMessage
    {
        public long Id { get; set; }

        public long OrderId { get; set; }

        public bool IsRelayed { get; set; }
    }

    internal sealed class Shipment
    {
        public long Id { get; set; }

        public long OrderId { get; set; }

        public long Token { get; set; }
    }
}
