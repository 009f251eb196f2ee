using System.Data.Common;

namespace Tenure.Examples.Tests;

public sealed class GuardTests : ExampleHost
{
    [Fact]
    public async Task Only_the_leaders_change_their_tables()
    {
        builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite(SqliteFile));
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .AddJob<Shipping>("shipping", "@every 1m", (job, token) => job.RunAsync(token))
            .RunWhileLeader<OutboxRelay>("outbox");
        await StartAsync();
        await using AsyncServiceScope request = Services.CreateAsyncScope();
        ShopContext db = request.ServiceProvider.GetRequiredService<ShopContext>();

        await RunAsync("shipping");
        db.Add(new OutboxMessage());
        await db.SaveChangesAsync();

        await Should.ThrowAsync<DbException>(db.Set<Shipment>().ExecuteDeleteAsync());
        await Eventually.IsTrueAsync("it is relayed", token => db.Set<OutboxMessage>().AllAsync(message => message.IsSent, token));
    }

    private sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Shipment>().WrittenOnlyByLeader("shop");
            modelBuilder.Entity<OutboxMessage>().WrittenOnlyByLeader("outbox", allowInserts: true);
        }
    }

    private sealed class Shipping(ShopContext db)
    {
        public Task RunAsync(CancellationToken token)
        {
            db.Add(new Shipment());
            return db.SaveChangesAsync(token);
        }
    }

    private sealed class OutboxRelay(ShopContext db) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Eventually.IsTrueAsync(
            "there is a message",
            async _ => await db.Set<OutboxMessage>().ExecuteUpdateAsync(set => set.SetProperty(row => row.IsSent, true)) > 0);
    }
}
