using System.ComponentModel.DataAnnotations.Schema;

namespace Tenure.EntityFrameworkCore.Tests;

public sealed class Shop(DbContextOptions<Shop> options) : TestContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Report> Reports => Set<Report>();

    /// <summary>A stored function that inserts an order. Only the tests on PostgreSQL create it.</summary>
    [DbFunction("add_order")]
    public static int AddOrder() => throw new NotSupportedException();

    public Task<int> AddOrderAsync(string text)
    {
        Add(new Order { Text = text });
        return SaveChangesAsync();
    }
}

[Table("orders")]
public sealed class Order
{
    [Column("id")]
    public int Id { get; set; }

    [Column("text")]
    public required string Text { get; set; }
}

public sealed class Report
{
    public int Id { get; set; }

    public DateTimeOffset Time { get; set; }

    public int Orders { get; set; }
}
