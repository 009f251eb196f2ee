using Microsoft.EntityFrameworkCore.Metadata;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal sealed class Store(DbContextOptions<Store> options) : Catalog(options);

/// <summary>The context of a second module, in the same database.</summary>
internal sealed class Reports(DbContextOptions<Reports> options) : Catalog(options);

internal abstract class Catalog(DbContextOptions options) : TestContext(options)
{
    public DbSet<Item> Items => Set<Item>();

    public DbSet<Part> Parts => Set<Part>();

    public DbSet<Note> Notes => Set<Note>();

    public Task<int> NoteAsync(string body)
    {
        Add(new Note { Body = body });
        return SaveChangesAsync();
    }

    public Task<Item> ItemAsync(int id) => Items.SingleAsync(item => item.Id == id);

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Item>().ToTable("items").Property(item => item.Id).ValueGeneratedNever();
        modelBuilder.Entity<Item>().Property(item => item.Version).IsConcurrencyToken();
        modelBuilder.Entity<Part>().ToTable("parts").Property(part => part.Id).ValueGeneratedNever();
        modelBuilder.Entity<Note>().ToTable("notes");

        // One spelling of a statement then serves all databases.
        foreach (IMutableProperty property in modelBuilder.Model.GetEntityTypes().SelectMany(type => type.GetProperties()))
            property.SetColumnName(property.Name.ToLowerInvariant());
    }
}

internal sealed class Item
{
    public int Id { get; set; }

    public string Name { get; set; } = "";

    public int Price { get; set; }

    public int Version { get; set; }

    public List<Part> Parts { get; } = [];

    public override string ToString() => $"{Id} {Name} {Price} [{string.Join(' ', Parts.Select(part => part.Name).Order())}]";
}

internal sealed class Part
{
    public int Id { get; set; }

    public int ItemId { get; set; }

    public string Name { get; set; } = "";
}

/// <summary>The only table with a generated key. No key is compared, so that a reset need not rewind a sequence.</summary>
internal sealed class Note
{
    public int Id { get; set; }

    public string Body { get; set; } = "";
}
