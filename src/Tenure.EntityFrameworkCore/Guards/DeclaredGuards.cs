using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>The guards of one model, which can be compared with a database after its context is gone.</summary>
internal sealed class DeclaredGuards(DbContext context, List<GuardedTable> tables)
{
    private readonly ISqlGenerationHelper _sql = context.GetService<ISqlGenerationHelper>();

    public string Context { get; } = context.GetType().DisplayName();

    public SqlProvider Provider { get; } = Providers.ForGuards(context.Database.ProviderName);

    /// <summary>Identifies the guarded tables. Each tenant may have a model with a schema of its own.</summary>
    public string Tables => field ??= string.Join(", ", tables.Select(guarded => guarded.Table.DisplayName()));

    /// <summary>Returns what is wrong, if anything, and the tables whose guards this user cannot see.</summary>
    /// <param name="connection">An open connection.</param>
    /// <param name="transaction">Its transaction, if it has one.</param>
    /// <param name="needsTables">Whether a table that does not exist counts as unguarded.</param>
    /// <param name="cancellationToken">Cancels the queries.</param>
    public async Task<(string? Problem, List<string> Hidden)> CompareAsync(
        DbConnection connection, DbTransaction? transaction, bool needsTables, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        List<string> missing = [], hidden = [], withoutRollback = [], orphaned = [];
        foreach (GuardedTable guarded in tables)
        {
            string name = guarded.Table.DisplayName();
            TableGuard guard = guarded.InSql(_sql);
            GuardState state = await Provider.Guards.ReadStateAsync(connection, transaction, guard, cancellationToken);
            if (state == GuardState.Hidden) hidden.Add(name);
            if (state == GuardState.Missing && (needsTables || await HasTableAsync(guard))) missing.Add(name);
            if (await HasRowAsync(Provider.Guards.FindWithoutRollback(guard.Table))) withoutRollback.Add(name);
            if (await HasRowAsync(Provider.Guards.FindLostCreator(guard))) orphaned.Add(name);
        }

        return (Describe(Provider.DatabaseName(connection), missing, withoutRollback, orphaned), hidden);

        Task<bool> HasTableAsync(TableGuard guard) =>
            HasRowAsync(Provider.Guards.FindTable(guard with { Writers = [] }));

        async Task<bool> HasRowAsync(string? query) =>
            query is not null && await connection.ReadValueAsync(query, transaction, cancellationToken) is not null;
    }

    private string? Describe(string database, List<string> missing, List<string> withoutRollback, List<string> orphaned)
    {
        if (withoutRollback.Count > 0)
        {
            return $"{Declares(withoutRollback)} stores that with an engine that cannot roll back, such as MyISAM, "
                + "Aria or MEMORY. A retry would repeat its writes. Convert it with ALTER TABLE name ENGINE = InnoDB.";
        }

        if (orphaned.Count > 0)
        {
            return $"{Declares(orphaned)} runs it as a user that no longer exists, so each write fails. "
                + "Call Database.CreateGuardsAsync() once, as a user that will stay.";
        }

        if (missing.Count == 0) return null;
        return $"{Declares(missing)} lacks it. Apply a migration that adds it. "
            + "If it was dropped or disabled, call Database.CreateGuardsAsync() once.";

        string Declares(List<string> names) =>
            $"The model of {Context} declares a guard for {string.Join(", ", names)}, but the database '{database}'";
    }
}
