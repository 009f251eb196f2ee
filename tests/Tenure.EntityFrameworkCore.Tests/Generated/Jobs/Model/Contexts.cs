using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>The context that has the tick's transaction.</summary>
internal sealed class Sales(DbContextOptions<Sales> options) : Module(options)
{
    /// <summary>EF Core caches a model for each set of extensions, so the oracle gets its own.</summary>
    private readonly bool _hasTenure =
        options.Extensions.Any(extension => extension.GetType().Assembly == typeof(TableGuardExtensions).Assembly);

    protected override void Map(ModelBuilder model)
    {
        model.Entity<Counter>().ToTable("counters").Property<int>("Shadow");
        model.Entity<Customer>().ToTable("customers").HasMany<Purchase>().WithOne().HasForeignKey("CustomerId");
        model.Entity<Purchase>().ToTable("purchases");
        model.Entity<Bill>().ToTable("bills").HasMany(bill => bill.Items).WithOne().IsRequired();
        model.Entity<Item>().ToTable("items");
        model.Entity<Payment>().ToTable("payments");
        model.Entity<Memo>().ToTable("memos");
        model.Entity<Shipment>().ToTable("shipments");
        if (_hasTenure) model.Entity<Shipment>().WrittenOnlyByLeader(Lane.Election);

        model.Entity<Holder<byte[]>>().ToTable("with_bytes").Property(row => row.Content).Metadata
            .SetValueComparer(new ArrayStructuralComparer<byte>());
        model.Entity<Holder<List<int>>>().ToTable("with_list");
        model.Entity<Holder<OwnedValue>>().ToTable("with_owned").OwnsOne(row => row.Content)
            .Property(value => value.Number).HasColumnName("content");
        model.Entity<Holder<ComplexValue>>().ToTable("with_complex").ComplexProperty(row => row.Content)
            .Property(value => value.Number).HasColumnName("content");
        model.Entity<Holder<ConvertedValue>>().ToTable("with_converted").Property(row => row.Content).HasConversion(
            value => value.Number,
            number => new() { Number = number },
            new ValueComparer<ConvertedValue>(
                (one, other) => one!.Number == other!.Number,
                value => value.Number,
                value => new() { Number = value.Number }));

        // The provider for MariaDB maps only complex types to JSON.
        var json = model.Entity<Holder<JsonValue>>().ToTable("with_json");
        if (Database.IsNpgsql()) json.OwnsOne(row => row.Content).ToJson("content");
        else json.ComplexProperty(row => row.Content).ToJson("content");
    }
}

/// <summary>A second context of the same database.</summary>
internal sealed class Accounting(DbContextOptions<Accounting> options) : Module(options)
{
    protected override void Map(ModelBuilder model)
    {
        model.Entity<Account>().ToTable("accounts");
        model.Entity<Memo>().ToTable("memos", table => table.ExcludeFromMigrations());
    }
}

/// <summary>Gives columns names in lower case, so that the same raw SQL runs on all engines.</summary>
internal abstract class Module(DbContextOptions options) : TestContext(options)
{
    protected abstract void Map(ModelBuilder model);

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        Map(modelBuilder);
        IEnumerable<IMutableEntityType> types = modelBuilder.Model.GetEntityTypes().Where(type => !type.IsOwned());
        foreach (IMutableProperty property in types.SelectMany(type => type.GetProperties()))
            property.SetColumnName(property.Name.ToLowerInvariant());
    }
}
