using System.ComponentModel.DataAnnotations.Schema;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>The context of all generated applications. Its tables differ only in their guards.</summary>
internal sealed class Ledger(DbContextOptions<Ledger> options) : TestContext(options)
{
    public const string PlainTable = "entries";
    public const string ElectionTable = "entries_of_election";
    public const string GroupTable = "entries_of_group";

    public static string[] Tables { get; } = [PlainTable, ElectionTable, GroupTable];

    public static string SelectLabels { get; } =
        string.Join(" UNION ALL ", Tables.Select(table => $"SELECT label FROM {table} WHERE trial = @trial"));

    public static string TableOf(Setup setup) => !setup.IsGuarded ? PlainTable : setup.Work == WorkKind.Group ? GroupTable : ElectionTable;

    public async Task SaveAsync(Write write, bool isSynchronous = false)
    {
        Set<Entry>(write.Table).Add(new Entry { Trial = write.Trial, Label = write.Label });
        try
        {
            _ = isSynchronous ? SaveChanges() : await SaveChangesAsync();
        }
        finally
        {
            // Otherwise a later step would send a failed write again, perhaps in another transaction.
            ChangeTracker.Clear();
        }
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        foreach (string table in Tables) modelBuilder.SharedTypeEntity<Entry>(table).ToTable(table);
    }
}

internal sealed class Entry
{
    [Column("id")]
    public int Id { get; set; }

    [Column("trial")]
    public int Trial { get; set; }

    [Column("label")]
    public required string Label { get; set; }
}
