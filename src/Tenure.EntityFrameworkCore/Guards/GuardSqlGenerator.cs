using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>Creates and removes the guards of a migration, restores those that it destroys, and lets it write past all of them.</summary>
internal sealed class GuardSqlGenerator(
    IServiceProvider services, IDatabaseProvider provider, ISqlGenerationHelper sql, IDbContextOptions contextOptions)
    : IMigrationsSqlGenerator
{
    private IMigrationsSqlGenerator Wrapped => field ??= GuardOptionsExtension.CreateWrapped<IMigrationsSqlGenerator>(services);

    private SqlProvider Database => Providers.ForGuards(provider.Name);

    private SqlGuards Guards => Database.Guards;

    public IReadOnlyList<MigrationCommand> Generate(
        IReadOnlyList<MigrationOperation> operations,
        IModel? model = null,
        MigrationsSqlGenerationOptions options = MigrationsSqlGenerationOptions.Default)
    {
        List<MigrationOperation> others = [.. operations.Where(operation => Added(operation) is null && Removed(operation) is null)];
        if (others.Count == operations.Count && ModelGuards.Of(model).Count == 0) return Wrapped.Generate(operations, model, options);

        List<GuardedTable> added = [.. operations.Select(Added).OfType<GuardedTable>()];
        List<GuardedTable> kept = [.. ModelGuards.Migrated(model).ExceptBy(added.Select(each => each.Table), each => each.Table)];
        List<GuardedTable> blocking = kept.FindAll(guarded => others.Any(operation => Blocks(guarded, operation)));
        List<GuardedTable> destroyed = kept.FindAll(guarded => others.Any(operation => MayDestroy(operation, guarded)));
        IEnumerable<GuardedTable> removed = operations.Select(Removed).OfType<GuardedTable>().Concat(blocking);

        List<MigrationCommand> commands = [.. Wrapped.Generate(others, model, options)];
        if (others.Any(MayWriteRows)) commands = [.. WithBypass(commands, options)];
        // If each step commits, the old guard stays as long as it can.
        commands.InsertRange(
            Database.CommitsEachSchemaChange ? commands.Count : 0,
            Commands(removed.Select(guarded => Guards.Drop(guarded.InSql(sql).Table)), options));
        IEnumerable<string> creations = added.Union(blocking).Union(destroyed).Select(guarded => Create(guarded.InSql(sql), options));
        commands.InsertRange(
            PlaceOfCreations(commands, others), Commands([.. GuardedTable.Provision(added, Database.Dialect), .. creations], options));
        return commands;
    }

    private static GuardedTable? Added(MigrationOperation operation) =>
        operation is AlterTableOperation change && GuardRule.Of(change) is { } rule ? new(TableOf(change), rule) : null;

    private static GuardedTable? Removed(MigrationOperation operation) =>
        operation is AlterTableOperation change && GuardRule.Of(change.OldTable) is { } rule ? new(TableOf(change), rule) : null;

    private static StoreObjectIdentifier TableOf(ITableMigrationOperation operation) =>
        StoreObjectIdentifier.Table(operation.Table, operation.Schema);

    /// <summary>A column that becomes required gets its default value by an update.</summary>
    private static bool MayWriteRows(MigrationOperation operation) =>
        operation is InsertDataOperation or UpdateDataOperation or DeleteDataOperation or SqlOperation or AlterColumnOperation;

    private bool Blocks(GuardedTable guarded, MigrationOperation operation) =>
        Database.TriggersBlockColumnChanges && operation is AlterColumnOperation column && TableOf(column) == guarded.Table
        && guarded.Rule.Writers.Any(writer => writer.Column == column.Name);

    private bool MayDestroy(MigrationOperation operation, GuardedTable guarded) => operation switch
    {
        CreateTableOperation created => TableOf(created) == guarded.Table,
        ITableMigrationOperation change => Database.RebuildsChangedTables && change.Table == guarded.Table.Name,
        _ => false,
    };

    /// <summary>
    /// Guards come last. But SQLite commits its rebuilt tables when it switches foreign keys on again, and they must have their
    /// guards by then.
    /// </summary>
    private static int PlaceOfCreations(List<MigrationCommand> commands, List<MigrationOperation> operations)
    {
        const string EndOfRebuild = "PRAGMA foreign_keys = 1";
        int place = commands.FindLastIndex(command => command.CommandText.StartsWith(EndOfRebuild, StringComparison.Ordinal));
        bool isByHand = operations.OfType<SqlOperation>().Any(own => own.Sql.StartsWith(EndOfRebuild, StringComparison.Ordinal));
        return place < 0 || isByHand ? commands.Count : place;
    }

    /// <summary>A bypass belongs to a transaction, and each command that suppresses the transaction ends one.</summary>
    private IEnumerable<MigrationCommand> WithBypass(List<MigrationCommand> commands, MigrationsSqlGenerationOptions options)
    {
        MigrationCommand begin = Commands([Guards.BeginBypass], options).Single(), end = Commands([Guards.EndBypass], options).Single();
        bool isBypassing = false;
        foreach (MigrationCommand command in commands)
        {
            bool isInTransaction = !command.TransactionSuppressed;
            if (isInTransaction != isBypassing) yield return isInTransaction ? begin : end;
            isBypassing = isInTransaction;
            yield return command;
        }

        if (isBypassing) yield return end;
    }

    private string Create(TableGuard guard, MigrationsSqlGenerationOptions options)
    {
        if (options.HasFlag(MigrationsSqlGenerationOptions.Idempotent))
        {
            // Without a connection, only the provider's options name the server.
            IEnumerable<string> logged = contextOptions.Extensions.Select(extension => extension.Info.LogFragment);
            if (Database.IdempotentGuardScript(guard, logged) is string script) return script;
        }

        return options.HasFlag(MigrationsSqlGenerationOptions.Script) ? Guards.CreateInClient(guard) : Guards.Create(guard);
    }

    private IReadOnlyList<MigrationCommand> Commands(IEnumerable<string> scripts, MigrationsSqlGenerationOptions options) =>
        Wrapped.Generate([.. scripts.Select(script => new SqlOperation { Sql = script })], model: null, options);
}
