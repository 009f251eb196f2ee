using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// The commands of one migration. They change its guards and write past all of them. A table that was guarded is still
/// guarded at each commit, because the rest of the migration may fail.
/// </summary>
internal sealed class GuardedMigration(
    DbContext context, IMigrationsSqlGenerator generator, GuardChanges changes, MigrationsSqlGenerationOptions options)
{
    private readonly SqlProvider _database = Providers.ForGuards(context.Database.ProviderName);
    private readonly ISqlGenerationHelper _sql = context.GetService<ISqlGenerationHelper>();

    private SqlGuards Guards => _database.Guards;

    private bool IsScript => options.HasFlag(MigrationsSqlGenerationOptions.Script);

    private bool IsIdempotent => options.HasFlag(MigrationsSqlGenerationOptions.Idempotent);

    private IEnumerable<GuardedTable> Created => changes.Added.Union(changes.Kept.Where(IsRecreated));

    /// <param name="model">The model after the migration.</param>
    /// <param name="presumed">The guards that the database may have, if the migration has no model.</param>
    public List<MigrationCommand> Generate(IModel? model, List<GuardedTable> presumed)
    {
        List<MigrationCommand> own = [.. generator.Generate(changes.Others, model, options)];
        List<MigrationCommand> commands = [.. own.SelectMany(command => ReleaseColumns(command).Append(command))];
        bool hasReleases = commands.Count > own.Count;
        if (changes.Others.Any(MayWriteRows)) commands = [.. WithBypass(commands)];
        HashSet<MigrationCommand> checkpoints = [.. FindCheckpoints(commands, [.. own])];
        AddGuardChanges(commands);
        if (!IsScript) return WithChecks(commands, checkpoints, presumed);
        bool mayLoseGuards = hasReleases || changes.RawSql.Any() || changes.Kept.Any(IsRecreated);
        return [.. CheckOfRights(), .. mayLoseGuards ? WithRestores(commands, checkpoints) : commands];
    }

    /// <summary>
    /// Whether an operation may change rows, which a guard would refuse. A column that becomes required gets its default value by an
    /// update.
    /// </summary>
    private static bool MayWriteRows(MigrationOperation operation) => operation
        is InsertDataOperation or UpdateDataOperation or DeleteDataOperation or SqlOperation or AlterColumnOperation;

    private static bool HasCommit(MigrationCommand command) => SchemaText.HasCommit(command.CommandText);

    private IEnumerable<MigrationCommand> ReleaseColumns(MigrationCommand command) => Commands(
        from old in changes.Before
        from table in changes.NamesOf(old)
        from column in InSql(old).Columns.SelectMany(changes.NamesOfColumn)
        where SchemaText.MayChangeColumn(command.CommandText, table.Name, column)
        select Guards.ReleaseColumns(InSql(table)),
        command.TransactionSuppressed);

    /// <summary>
    /// Adds the commands that switch the guards' bypass on and off. A bypass belongs to a transaction, and each command that suppresses
    /// the transaction ends one.
    /// </summary>
    private IEnumerable<MigrationCommand> WithBypass(List<MigrationCommand> commands)
    {
        bool isBypassing = false;
        foreach (MigrationCommand command in commands)
        {
            if (isBypassing == command.TransactionSuppressed) yield return SwitchBypass();
            yield return command;
            if (!isBypassing || !HasCommit(command)) continue;
            // The commit has ended the bypass on some databases, and kept it on others.
            yield return SwitchBypass();
        }

        if (isBypassing) yield return SwitchBypass();

        MigrationCommand SwitchBypass()
        {
            isBypassing = !isBypassing;
            return Commands([isBypassing ? Guards.BeginBypass : Guards.EndBypass]).Single();
        }
    }

    /// <summary>Returns the commands with which the loss of a guard could commit before the migration's end.</summary>
    private IEnumerable<MigrationCommand> FindCheckpoints(List<MigrationCommand> all, HashSet<MigrationCommand> own) =>
        all.Where((command, index) =>
        {
            if (_database.CommitsEachSchemaChange) return SchemaText.MayRemoveTriggers(command.CommandText);
            if (command.TransactionSuppressed) return own.Contains(command);
            return all.ElementAtOrDefault(index + 1) is { } next && (next.TransactionSuppressed || HasCommit(next));
        });

    /// <summary>
    /// Adds the commands that drop old guards and create new ones. Old guards go first only in a single transaction. Otherwise they stay
    /// until the end.
    /// </summary>
    private void AddGuardChanges(List<MigrationCommand> commands)
    {
        bool isAtomic = !_database.CommitsEachSchemaChange
            && !options.HasFlag(MigrationsSqlGenerationOptions.NoTransactions)
            && !commands.Any(command => command.TransactionSuppressed)
            && !changes.RawSql.Any(SchemaText.MayCommit);
        if (isAtomic) commands.InsertRange(0, Commands(changes.Removed.Select(old => Drop(old.Table))));
        List<StoreObjectIdentifier> late = isAtomic ? [] : [.. changes.Unguarded];
        // If only the case or the schema of a name has changed, its triggers may have the names of the new ones.
        List<StoreObjectIdentifier> alike = late.FindAll(table =>
            changes.Added.Any(added => added.Table.Name.Equals(table.Name, StringComparison.OrdinalIgnoreCase)));
        IEnumerable<string> creations = Created.Select(Create);
        commands.InsertRange(
            PlaceOfCreations(commands),
            Commands([.. changes.Provision(_database), .. alike.Select(Drop), .. creations]));
        commands.AddRange(Commands(late.Except(alike).Select(Drop)));
    }

    private bool IsRecreated(GuardedTable guarded) => changes.Others.Any(operation => operation switch
    {
        CreateTableOperation created => GuardChanges.TableOf(created) == guarded.Table,
        ITableMigrationOperation change => _database.RebuildsChangedTables && change.Table == guarded.Table.Name,
        _ => false,
    });

    /// <summary>
    /// Guards come last. But SQLite commits its rebuilt tables when it switches foreign keys on again, and they must
    /// have their guards by then.
    /// </summary>
    private int PlaceOfCreations(List<MigrationCommand> commands)
    {
        int place = commands.FindLastIndex(command => EndsRebuild(command.CommandText));
        return place < 0 || changes.RawSql.Any(EndsRebuild) ? commands.Count : place;

        static bool EndsRebuild(string sql) => sql.StartsWith("PRAGMA foreign_keys = 1", StringComparison.Ordinal);
    }

    private List<MigrationCommand> WithChecks(
        List<MigrationCommand> commands, HashSet<MigrationCommand> checkpoints, List<GuardedTable> presumed)
    {
        GuardRepair repair = new(
            _database,
            new GuardPlan([.. Created.Select(InSql)], [.. changes.Freed.Select(InSql)], [.. changes.NewFences]),
            during: [.. changes.During.Select(InSql)],
            after: [.. changes.Kept.Concat(changes.Added).Select(InSql)],
            presumed.ConvertAll(InSql))
        {
            HasRawCommits = changes.RawSql.Any(SchemaText.HasCommit),
        };
        return commands.ConvertAll<MigrationCommand>(command =>
            new CheckedCommand(command, repair, checkpoints.Contains(command), isLast: command == commands[^1]));
    }

    private IEnumerable<MigrationCommand> CheckOfRights()
    {
        bool createsGuards = Created.Any() || changes.Kept.Any(MayBeRemoved);
        return createsGuards || changes.Removed.Count > 0 ? Commands([Guards.RequireRightsInScript(createsGuards, IsIdempotent)]) : [];
    }

    /// <summary>
    /// Adds the commands that restore missing guards. A script that cannot check a guard creates it again if raw SQL may have removed it.
    /// </summary>
    private IEnumerable<MigrationCommand> WithRestores(
        List<MigrationCommand> commands, HashSet<MigrationCommand> checkpoints)
    {
        IEnumerable<string?> during = changes.During.Select(InSql).Select(Guards.Restore);
        IEnumerable<string?> after = changes.Kept.Select(guarded =>
            Guards.Restore(InSql(guarded)) ?? (MayBeRemoved(guarded) ? Create(guarded) : null));
        return commands
            .SelectMany(command =>
                Commands(checkpoints.Contains(command) ? during : [], command.TransactionSuppressed).Prepend(command))
            .Concat(Commands(after));
    }

    private bool MayBeRemoved(GuardedTable guarded) =>
        changes.RawSql.Any(sql => SchemaText.MayRemoveTriggers(sql) && SchemaText.Mentions(sql, guarded.Table.Name));

    private string Create(GuardedTable guarded)
    {
        TableGuard guard = InSql(guarded);
        if (IsIdempotent)
        {
            // Without a connection, only the provider's options name the server.
            IEnumerable<string> logged =
                context.GetService<IDbContextOptions>().Extensions.Select(extension => extension.Info.LogFragment);
            if (_database.IdempotentGuardScript(guard, logged) is string script) return script;
        }

        return IsScript ? Guards.CreateInClient(guard) : Guards.Create(guard);
    }

    private string Drop(StoreObjectIdentifier table) => Guards.Drop(InSql(table));

    private string InSql(StoreObjectIdentifier table) => _sql.DelimitIdentifier(table.Name, table.Schema);

    private TableGuard InSql(GuardedTable guarded) => guarded.InSql(_sql);

    private IEnumerable<MigrationCommand> Commands(IEnumerable<string?> scripts, bool suppressTransaction = false) =>
        scripts.OfType<string>().SelectMany(script => generator.Generate(
            [new SqlOperation { Sql = script, SuppressTransaction = suppressTransaction }], model: null, options));
}
