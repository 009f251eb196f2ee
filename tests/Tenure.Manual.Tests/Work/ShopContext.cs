using Microsoft.EntityFrameworkCore;

namespace Tenure.Manual.Tests.Work;

/// <summary>The database of the pages on leader work, tenants, routing and testing.</summary>
public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Cart> Carts => Set<Cart>();

    public DbSet<Invoice> Invoices => Set<Invoice>();

    public DbSet<Customer> Tenants => Set<Customer>();
}

public sealed record Cart(long Id, DateTime Expires = default, string Tenant = "", bool IsAbandoned = false);

public sealed record Invoice(long Id = 0, string Tenant = "")
{
    public bool IsPaid { get; set; }
}

public sealed record Customer(string Id);
