namespace Tenure.Examples.Tests;

public sealed class ReadmeTests : ExampleHost
{
    [Fact]
    public async Task The_application_relays_reminds_and_bills()
    {
        AddShopContext(new Order(), new OutboxMessage());
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .RunWhileLeader<OutboxRelay>("outbox")
            .AddJob<Reminders>("reminders", "0 9 * * mon-fri", (job, token) => job.SendAsync(token))
            .AddAtomicJob<Invoices>("invoices", "30 2 1 * *", (job, tick, token) => job.CreateAsync(tick.Time, token));
        await StartAsync();

        await RunAsync("reminders");
        await RunAsync("invoices");

        await Outside.GetsAsync("hello");
        await ShopAsync("there is an invoice", shop => shop.Invoices.Any());
    }

    [Fact]
    public async Task A_job_and_a_hosted_service_come_from_other_libraries()
    {
        AddShopContext(new Order(), new OutboxMessage());
        // was: RecurringJob.AddOrUpdate<Reminders>("reminders", job => job.SendAsync(CancellationToken.None), Cron.Daily(9));
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Reminders>("reminders", "0 9 * * *", (job, token) => job.SendAsync(token),
                options => options.TimeZone = "Europe/Berlin");
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<OutboxRelay>("outbox");   // was: builder.Services.AddHostedService<OutboxRelay>()
        await StartAsync();

        await RunAsync("reminders");

        await Outside.GetsAsync("hello");
    }

    private sealed class Invoices(ShopContext db)
    {
        public Task CreateAsync(DateTimeOffset time, CancellationToken token)
        {
            db.Invoices.Add(new Invoice(Time: time));
            return db.SaveChangesAsync(token);
        }
    }
}
