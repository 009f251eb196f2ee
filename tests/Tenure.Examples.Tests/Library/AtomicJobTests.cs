namespace Tenure.Examples.Tests;

public sealed class AtomicJobTests : ExampleHost
{
    internal interface IPayments
    {
        Task ChargeAsync(Customer customer, string idempotencyKey, CancellationToken token);
    }

    [Fact]
    public async Task A_job_is_saved_and_another_has_a_key_for_each_charge()
    {
        AddShopContext(new Customer(Id: 7));
        builder.Services.AddTenure<ShopContext>("shop")
            .AddAtomicJob<Invoices>("invoices", "30 2 1 * *", (job, tick, token) => job.CreateAsync(tick.Time, token));
        builder.Services.AddSingleton<IPayments, Payments>().AddTenure<ShopContext>("shop")
            .AddJob<Charges>("charges", "@never", (job, tick, token) => job.CollectAsync(tick, token));
        await StartAsync();

        await RunAsync("invoices");
        JobRun charges = await RunAsync("charges");

        await ShopAsync("the customer is billed", shop => shop.Invoices.Any(invoice => invoice.CustomerId == 7));
        Outside.Calls.ShouldBe([$"{charges.Tick.Id}/7"]);
    }

    internal sealed class Invoices(ShopContext db)
    {
        public async Task CreateAsync(DateTimeOffset time, CancellationToken token)
        {
            foreach (Customer customer in await db.Customers.ToListAsync(token))
                db.Invoices.Add(new Invoice { CustomerId = customer.Id, Time = time });
            await db.SaveChangesAsync(token);
        }
    }

    internal sealed class Charges(ShopContext db, IPayments payments)
    {
        public async Task CollectAsync(Tick tick, CancellationToken token)
        {
            foreach (Customer customer in await db.Customers.ToListAsync(token))
                await payments.ChargeAsync(customer, idempotencyKey: $"{tick.Id}/{customer.Id}", token);
        }
    }

    private sealed class Payments(Outside outside) : IPayments
    {
        public Task ChargeAsync(Customer customer, string idempotencyKey, CancellationToken token) => outside.CallAsync(idempotencyKey);
    }
}
