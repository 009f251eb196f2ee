using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace Tenure.EntityFrameworkCore;

/// <summary>What one migration declares about guards. A changed or renamed guard is both removed and added.</summary>
internal sealed class GuardChanges
{
    public GuardChanges(IReadOnlyList<MigrationOperation> operations, IModel? target)
    {
        foreach (MigrationOperation operation in operations)
        {
            AlterTableOperation? change = operation as AlterTableOperation;
            GuardRule? added = change is null ? null : GuardRule.Of(change);
            GuardRule? removed = change is null ? null : GuardRule.Of(change.OldTable);
            if (added is not null) Added.Add(new(TableOf(change!), added));
            if (removed is not null) Removed.Add(new(TableOf(change!), removed));
            if (added is null && removed is null) Others.Add(operation);
        }

        Kept = [.. ModelGuards.Migrated(target).ExceptBy(Added.Select(each => each.Table), each => each.Table)];
    }

    /// <summary>The operations that are not about guards.</summary>
    public List<MigrationOperation> Others { get; } = [];

    public List<GuardedTable> Added { get; } = [];

    public List<GuardedTable> Removed { get; } = [];

    public List<GuardedTable> Kept { get; }

    public IEnumerable<GuardedTable> Before => Kept.Concat(Removed);

    public IEnumerable<string> RawSql => Others.OfType<SqlOperation>().Select(operation => operation.Sql);

    /// <summary>The guards that a table may have during the migration, the old one first.</summary>
    public IEnumerable<GuardedTable> During => Kept.Concat(
        from old in Removed
        from name in NamesOf(old)
        where !PassesOn(name)
        from guarded in Added.Where(added => added.Table == name).Prepend(old with { Table = name })
        select guarded);

    /// <summary>The names that a removed guard's table has had, and that get no other guard.</summary>
    public IEnumerable<StoreObjectIdentifier> Unguarded =>
        Removed.SelectMany(NamesOf).Except(Added.Concat(Kept).Select(guarded => guarded.Table));

    /// <summary>The tables that lose their guard, and are not dropped.</summary>
    public IEnumerable<StoreObjectIdentifier> Freed => Unguarded.Except(Others.OfType<DropTableOperation>().Select(TableOf));

    /// <summary>The tables of fences that no earlier guard uses.</summary>
    public IEnumerable<string> NewFences => Added.Select(added => added.Rule.Fences).Except(Before.Select(old => old.Rule.Fences));

    public static StoreObjectIdentifier TableOf(ITableMigrationOperation operation) =>
        StoreObjectIdentifier.Table(operation.Table, operation.Schema);

    /// <summary>Returns the table's name before the migration, and after each rename.</summary>
    public List<StoreObjectIdentifier> NamesOf(GuardedTable old)
    {
        List<StoreObjectIdentifier> names = [old.Table];
        foreach (RenameTableOperation rename in Others.OfType<RenameTableOperation>())
        {
            if (TableOf(rename) != names[^1]) continue;
            names.Add(StoreObjectIdentifier.Table(rename.NewName ?? rename.Name, rename.NewSchema));
        }

        return names;
    }

    /// <summary>Returns a column's name, and those that it may get.</summary>
    public IEnumerable<string> NamesOfColumn(string column) => Others.OfType<RenameColumnOperation>()
        .Where(rename => rename.Name == column).Select(rename => rename.NewName).Prepend(column);

    /// <summary>Returns the scripts that create the missing fences of the new guards' writers.</summary>
    /// <remarks>
    /// A table of fences that a guard already uses is not created again. The migration may have added a schema that
    /// comes first in the search path, where a second table would hide it.
    /// </remarks>
    public IEnumerable<string> Provision(SqlProvider database) => Enumerable.Distinct(
        from table in Added
        let options = new SqlFenceOptions { Table = table.Rule.Fences }
        from writer in table.Rule.Writers
        let fence = writer.IsGroup ? SqlFence.ForGroup(writer.Name, options) : new SqlFence(writer.Name, options)
        select NewFences.Contains(options.Table)
            ? fence.ProvisionScript(database.Dialect)
            : $"{database.Fences(options.Table).Add(FenceRow.KeyOf(writer.Name, writer.IsGroup))};");

    /// <summary>Whether a rename frees the name and another table takes it. Each keeps its own triggers then.</summary>
    private bool PassesOn(StoreObjectIdentifier name) =>
        Others.OfType<RenameTableOperation>().Any(rename => TableOf(rename) == name)
        && (Others.OfType<RenameTableOperation>().Any(rename => rename.NewName == name.Name)
            || Others.OfType<CreateTableOperation>().Any(created => TableOf(created) == name));
}
