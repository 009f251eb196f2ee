using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Manual.Tests.Fences;

/// <summary>Runs the examples of docs/fences/entity-framework.md, and that of the package's README.</summary>
public sealed class ContextPageTests : IDisposable
{
    private readonly TempFolder _folder = new(inMemory: true);

    public void Dispose() => _folder.Dispose();

    [SkippableFact]
    public async Task The_job_ships_an_order_unless_it_is_a_former_leader()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        string connectionString = server.ConnectionString;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connectionString));
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .AddJob<Shipping>("shipping", "@every 1m", (job, token) => job.RunAsync(token));
        using IHost host = await StartAsync(builder);
        ShopContext request = await AddOrderAsync(host);
        WorkTester tester = host.Services.GetRequiredService<WorkTester>();

        tester.IsFormerLeader = true;
        await Should.ThrowAsync<FenceRefusedException>(tester.RunJobAsync("shipping"));
        (await request.Shipments.CountAsync()).ShouldBe(0);
        tester.IsFormerLeader = false;
        await tester.RunJobAsync("shipping");

        (await request.Shipments.SingleAsync()).OrderId.ShouldBe(1);
    }

    [Fact]
    public async Task A_fenced_transaction_deletes_from_two_tables()
    {
        HostApplicationBuilder builder = OnSqlite();
        builder.Services.AddTenure<ShopContext>("shop").AddJob<ShopContext>("cancel", "@never", (db, token) => CancelAsync(db, 1, token));
        using IHost host = await StartAsync(builder);
        ShopContext request = await AddOrderAsync(host);
        await new Shipping(request).RunAsync(default);

        await host.Services.GetRequiredService<WorkTester>().RunJobAsync("cancel");

        (await request.Orders.CountAsync(), await request.Shipments.CountAsync()).ShouldBe((0, 0));

        static async Task CancelAsync(ShopContext db, long id, CancellationToken token)
        {
            await db.Database.ExecuteFencedAsync(async _ =>
            {
                await db.Shipments.Where(shipment => shipment.OrderId == id).ExecuteDeleteAsync(token);
                await db.Orders.Where(order => order.Id == id).ExecuteDeleteAsync(token);
            }, token);
        }
    }

    [Fact]
    public async Task A_job_gets_its_own_instance_of_a_singleton_which_is_fenced_on_any_thread()
    {
        HostApplicationBuilder builder = OnSqlite();
        builder.Services.AddSingleton<AuditLog>();
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.CreatePerLeadership<AuditLog>());
        builder.Services.AddTenure<ShopContext>("shop").AddJob<Audit>("audit", "@never", (job, _) => job.Log.WriteInCallbackAsync());
        using IHost host = await StartAsync(builder);
        WorkTester tester = host.Services.GetRequiredService<WorkTester>();

        await tester.RunJobAsync("audit");
        tester.IsFormerLeader = true;

        await Should.ThrowAsync<FenceRefusedException>(tester.RunJobAsync("audit"));
        await host.Services.GetRequiredService<AuditLog>().WriteInCallbackAsync();
        (await host.Services.GetRequiredService<ShopContext>().Orders.CountAsync()).ShouldBe(2);
    }

    private static async Task<IHost> StartAsync(HostApplicationBuilder builder)
    {
        builder.Services.AddWorkTester();
        IHost host = builder.Build();
        await host.RunStartupStepsAsync();
        return host;
    }

    private static async Task<ShopContext> AddOrderAsync(IHost host)
    {
        ShopContext request = host.Services.GetRequiredService<ShopContext>();
        request.Add(new Order());
        await request.SaveChangesAsync();
        return request;
    }

    private HostApplicationBuilder OnSqlite()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        builder.Services.AddTenure<ShopContext>("shop").MigrateAtStartup();
        return builder;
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

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<Order> Orders => Set<Order>();

        public DbSet<Shipment> Shipments => Set<Shipment>();
    }

    internal sealed class Order
    {
        public long Id { get; set; }

        public bool IsShipped { get; set; }
    }

    internal sealed class Shipment
    {
        public long Id { get; set; }

        public long OrderId { get; set; }
    }

    private sealed record Audit(AuditLog Log);

    private sealed class AuditLog(IServiceScopeFactory scopes)
    {
        public Task WriteInCallbackAsync()
        {
            using (ExecutionContext.SuppressFlow()) return Task.Run(WriteAsync);
        }

        private async Task WriteAsync()
        {
            await using AsyncServiceScope scope = scopes.CreateAsyncScope();
            ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
            db.Add(new Order());
            await db.SaveChangesAsync();
        }
    }
}
