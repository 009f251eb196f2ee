using Microsoft.EntityFrameworkCore;
using Tenure;

/// <summary>The database of one tenant.</summary>
sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    // The database refuses all changes without an owner's present token, from any thread or program.
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Order>().WrittenOnlyByGroup("shop");
}

sealed class Order
{
    public long Id { get; set; }

    public required string Product { get; set; }

    /// <summary>The replica that has shipped the order.</summary>
    public string? ShippedBy { get; set; }
}

/// <summary>Runs for each tenant, on its owner.</summary>
sealed class Shipping(Shop shop) : IPartitionWork
{
    public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
    {
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(lost))
        {
            await shop.Orders.Where(order => order.ShippedBy == null)
                .ExecuteUpdateAsync(set => set.SetProperty(order => order.ShippedBy, leadership.Token.Holder), lost);
        }
    }
}
