using System.ComponentModel.DataAnnotations;
using Microsoft.EntityFrameworkCore;

sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<OutboxMessage> Outbox => Set<OutboxMessage>();

    // These two belong to the receiver, which is usually another service with its own database.
    public DbSet<InboxPosition> Inbox => Set<InboxPosition>();

    public DbSet<Shipment> Shipments => Set<Shipment>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        // The database refuses all other changes of this table, from any thread or program.
        modelBuilder.Entity<OutboxMessage>().WrittenOnlyByLeader("outbox", allowInserts: true);
        modelBuilder.Entity<OutboxMessage>(outbox =>
        {
            outbox.HasIndex(row => row.Id).HasFilter("\"Number\" IS NULL");
            outbox.HasIndex(row => row.Number).HasFilter("\"Number\" IS NOT NULL").IsUnique();
            outbox.HasIndex(row => row.ConfirmedAt).HasFilter("\"ConfirmedAt\" IS NOT NULL");
        });
        modelBuilder.Entity<InboxPosition>().HasData(new InboxPosition { Id = 1 });
    }
}

sealed class Order
{
    public Guid Id { get; set; }

    public required string Product { get; set; }
}

sealed class OutboxMessage
{
    public long Id { get; set; }

    public required Guid MessageId { get; set; }

    /// <summary>A message that is too large for the destination would block all later ones, so its request fails instead.</summary>
    [MaxLength(16_000)]
    public required string Body { get; set; }

    /// <summary>1, 2, 3 and so on. Only the relay sets it.</summary>
    public long? Number { get; set; }

    /// <summary>When the destination had all messages up to this one. The relay sets it in one row of each batch.</summary>
    public DateTime? ConfirmedAt { get; set; }
}

/// <summary>The last message that has had its effect.</summary>
sealed class InboxPosition
{
    public int Id { get; set; }

    public long Number { get; set; }

    public Guid? MessageId { get; set; }
}

/// <summary>The effect of a message. The order is no unique key: only the inbox prevents a second shipment.</summary>
sealed class Shipment
{
    public long Id { get; set; }

    public Guid OrderId { get; set; }
}
