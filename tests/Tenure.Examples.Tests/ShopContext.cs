namespace Tenure.Examples.Tests;

/// <summary>The tables that the examples assume.</summary>
public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Cart> Carts => Set<Cart>();

    public DbSet<Customer> Customers => Set<Customer>();

    public DbSet<Invoice> Invoices => Set<Invoice>();

    public DbSet<Order> Orders => Set<Order>();

    public DbSet<OutboxMessage> Outbox => Set<OutboxMessage>();

    public DbSet<Shipment> Shipments => Set<Shipment>();

    public DbSet<Tenant> Tenants => Set<Tenant>();

    internal DbSet<JobSetting> JobSettings => Set<JobSetting>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Cart>().ToTable("carts").Property(cart => cart.IsAbandoned).HasColumnName("abandoned");
}

public sealed record Cart(long Id = 0, string Tenant = "acme", bool IsAbandoned = true, DateTime Expires = default);

public sealed record Customer(long Id = 0);

public sealed record Invoice(long Id = 0, long CustomerId = 0, DateTimeOffset Time = default, string Tenant = "");

public sealed record Shipment(long Id = 0, long OrderId = 0);

public sealed record Tenant(string Id, string? Cron = null, string? TimeZone = null);

public sealed class Order
{
    public long Id { get; set; }

    public string Email { get; set; } = "ann@example.org";

    public bool NeedsReminder { get; set; } = true;

    public bool IsShipped { get; set; }
}

public sealed class OutboxMessage
{
    public long Id { get; set; }

    public string Body { get; set; } = "hello";

    public bool IsSent { get; set; }
}
