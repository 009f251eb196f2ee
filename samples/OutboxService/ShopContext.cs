using Microsoft.EntityFrameworkCore;

sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<OutboxMessage> Outbox => Set<OutboxMessage>();

    public DbSet<Shipment> Shipments => Set<Shipment>();

    // The database refuses all other changes of these tables, from any thread or program.
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Shipment>().WrittenOnlyByLeader("outbox");
        modelBuilder.Entity<OutboxMessage>().WrittenOnlyByLeader("outbox", allowInserts: true);
    }
}

sealed class Order
{
    public long Id { get; set; }

    public required string Product { get; set; }
}

[Index(nameof(IsRelayed), nameof(Id))]
sealed class OutboxMessage
{
    public long Id { get; set; }

    public long OrderId { get; set; }

    public Order? Order { get; set; }

    public bool IsRelayed { get; set; }
}

/// <summary>What the relay makes of an order. There is no unique key: only the fence prevents a second shipment.</summary>
sealed class Shipment
{
    public long Id { get; set; }

    public long OrderId { get; set; }

    /// <summary>The fencing token of the leader that wrote the row. The fence does not need it; it shows who wrote what.</summary>
    public long Token { get; set; }
}
