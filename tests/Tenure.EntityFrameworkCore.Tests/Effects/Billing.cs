using System.ComponentModel.DataAnnotations.Schema;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

/// <summary>A model with navigations, a mutable value, a cascade, and an entity with only scalar values.</summary>
public class Billing : TestContext
{
    public Billing(DbContextOptions<Billing> options)
        : base(options)
    {
    }

    protected Billing(DbContextOptions options)
        : base(options)
    {
    }

    public DbSet<Customer> Customers => Set<Customer>();

    public DbSet<Invoice> Invoices => Set<Invoice>();

    public Task<int> AddInvoiceAsync()
    {
        Add(new Invoice { CustomerId = 1, Cents = 5 });
        return SaveChangesAsync();
    }

    /// <summary>Lets the server terminate the session, and fails with the driver's error.</summary>
    public async Task LoseConnectionAsync()
    {
        await using NpgsqlCommand command =
            new("SELECT pg_terminate_backend(pg_backend_pid())", (NpgsqlConnection)Database.GetDbConnection());
        await command.ExecuteNonQueryAsync();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Invoice>().Property<int?>("Edits");
}

/// <summary>Another module's context of the same tables.</summary>
public sealed class Accounting(DbContextOptions<Accounting> options) : Billing(options);

public sealed class Customer
{
    public int Id { get; set; }

    public int Balance { get; set; }

    public Plan Plan { get; set; } = new(0);

    public List<string> Tags { get; set; } = [];

    public List<Invoice> Invoices { get; } = [];

    [NotMapped]
    public List<int> Events { get; } = [];
}

[ComplexType]
public sealed record Plan(int Price);

public sealed class Invoice
{
    public int Id { get; set; }

    public int CustomerId { get; set; }

    public int Cents { get; set; }

    public byte[] Version { get; set; } = [1];
}
