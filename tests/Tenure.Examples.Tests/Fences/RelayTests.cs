namespace Tenure.Examples.Tests;

public sealed class RelayTests : ExampleHost
{
    [Fact]
    public async Task The_leader_relays_a_message()
    {
        AddShopContext(new OutboxMessage());
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .RunWhileLeader<OutboxRelay>("outbox");   // in place of AddHostedService<OutboxRelay>()
        await StartAsync();

        await ShopAsync("the message is sent", shop => shop.Outbox.Single().IsSent);

        Outside.Calls.ShouldBe(["hello"]);
    }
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
                await broker.PublishAsync(message.Id, message.Body, stoppingToken);
                message.IsSent = true;
                await db.SaveChangesAsync(stoppingToken);
            }

            db.ChangeTracker.Clear();
        }
    }
}
