namespace Tenure.Examples.Tests;

public sealed class EntityFrameworkTests(SharedPostgres postgres) : PostgresExampleHost(postgres)
{
    [SkippableFact]
    public async Task A_job_ships_and_another_deletes_in_one_transaction()
    {
        string connectionString = await CreateShopAsync(new Order { Id = 7 });
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connectionString));
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .AddJob<Shipping>("shipping", "@every 1m", (job, token) => job.RunAsync(token));
        builder.Services.AddSingleton<AuditLog>();
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.CreatePerLeadership<AuditLog>());
        builder.Services.AddTenure<ShopContext>("shop").AddJob<Removal>("removal", "@never", (job, token) => job.RunAsync(7, token));
        await StartAsync();

        await RunAsync("shipping");
        await ShopAsync("the order is shipped", shop => shop.Shipments.Single().OrderId == 7);
        await RunAsync("removal");

        await ShopAsync("all is deleted", shop => !shop.Orders.Any() && !shop.Shipments.Any() && shop.Invoices.Any());
    }

    internal sealed class Shipping(ShopContext db)
    {
        public async Task RunAsync(CancellationToken token)
        {
            foreach (Order order in await db.Orders.Where(order => !order.IsShipped).ToListAsync(token))
            {
                db.Shipments.Add(new Shipment { OrderId = order.Id });
                order.IsShipped = true;
                await db.SaveChangesAsync(token);   // fenced
            }
        }
    }

    private sealed class AuditLog(ShopContext db)
    {
        public Task WriteAsync(CancellationToken token)
        {
            db.Invoices.Add(new Invoice());
            return db.SaveChangesAsync(token);
        }
    }

    private sealed class Removal(ShopContext db, AuditLog audit)
    {
        public async Task RunAsync(long id, CancellationToken token)
        {
            await db.Database.ExecuteFencedAsync(async _ =>
            {
                await db.Shipments.Where(shipment => shipment.OrderId == id).ExecuteDeleteAsync(token);
                await db.Orders.Where(order => order.Id == id).ExecuteDeleteAsync(token);
            }, token);
            await audit.WriteAsync(token);
        }
    }
}
