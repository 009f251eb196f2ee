using System.ComponentModel.DataAnnotations.Schema;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>The context of all compared programs.</summary>
internal sealed class Bank(DbContextOptions<Bank> options) : TestContext(options)
{
    public DbSet<Account> Accounts => Set<Account>();

    public DbSet<Payment> Payments => Set<Payment>();
}

[Table("accounts")]
internal sealed class Account
{
    [Column("id")]
    [DatabaseGenerated(DatabaseGeneratedOption.None)]
    public int Id { get; set; }

    [Column("balance")]
    public int Balance { get; set; }
}

[Table("payments")]
internal sealed class Payment
{
    [Column("id")]
    [DatabaseGenerated(DatabaseGeneratedOption.None)]
    public int Id { get; set; }

    [Column("amount")]
    public int Amount { get; set; }
}
