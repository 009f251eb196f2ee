using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>Checks the guards while a migration runs, and creates those that it has destroyed.</summary>
/// <param name="database">The kind of database.</param>
/// <param name="plan">What the migration's own commands do about guards.</param>
/// <param name="during">The guards until the last command. A table gets the first that fits.</param>
/// <param name="after">The guards after the last command.</param>
/// <param name="presumed">Further guards, which count only if the database has them before the first command.</param>
internal sealed class GuardRepair(
    SqlProvider database, GuardPlan plan, List<TableGuard> during, List<TableGuard> after, List<TableGuard> presumed)
{
    private List<TableGuard>? _found;

    /// <summary>Whether raw SQL may have committed a part of what EF Core takes for one transaction.</summary>
    public bool HasRawCommits { get; init; }

    /// <summary>Acts only before the first command.</summary>
    /// <exception cref="FenceException">The user may not change the guards.</exception>
    public async Task PrepareAsync(IRelationalConnection connection, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (_found is not null) return;
        await database.Guards.RequireRightsAsync(connection.DbConnection, TransactionOf(connection), plan, cancellationToken);
        _found = await presumed.ToAsyncEnumerable()
            .Where((guard, token) => ExistsAsync(connection, guard, token)).ToListAsync(cancellationToken);
    }

    /// <remarks>It is not cancelled, because the command before it may have committed.</remarks>
    public async Task RunAsync(IRelationalConnection connection, bool isAtEnd)
    {
        CallerContext.Leave();
        foreach (var ofTable in (isAtEnd ? after : during).Concat(_found!).GroupBy(guard => guard.Table))
        {
            List<TableGuard> fitting = [];
            foreach (TableGuard guard in ofTable)
            {
                if (await ExecuteAsync(connection, database.Guards.FindTable(guard)) is not null) fitting.Add(guard);
            }

            bool isGuarded = await fitting.ToAsyncEnumerable()
                .AnyAsync((guard, token) => ExistsAsync(connection, guard, token));
            if (!isGuarded && fitting is [var first, ..]) await ExecuteAsync(connection, database.Guards.Create(first));
        }
    }

    /// <summary>Repairs what no rollback will.</summary>
    public async Task RunAfterFailureAsync(IRelationalConnection connection)
    {
        CallerContext.Leave();
        bool willRollBack = connection.CurrentTransaction is not null && !database.CommitsEachSchemaChange;
        bool hasBegun = _found is not null;
        if (!hasBegun || (willRollBack && !HasRawCommits)) return;
        try
        {
            // The rollback would undo the repair.
            if (willRollBack) await Rollback.OrCloseAsync(connection.CurrentTransaction, connection.DbConnection);
            if (database.CommitsEachSchemaChange || HasRawCommits) await ExecuteAsync(connection, database.Guards.EndBypass);
            await RunAsync(connection, isAtEnd: false);
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException or IOException)
        {
            // The caller needs the migration's own error. The hosts report a guard that is still missing.
        }
    }

    private static Task<object?> ExecuteAsync(IRelationalConnection connection, string sql) =>
        connection.DbConnection.ReadValueAsync(sql, TransactionOf(connection), CancellationToken.None);

    private static DbTransaction? TransactionOf(IRelationalConnection connection) =>
        connection.CurrentTransaction?.GetDbTransaction();

    private async ValueTask<bool> ExistsAsync(
        IRelationalConnection connection, TableGuard guard, CancellationToken cancellationToken)
    {
        GuardState state = await database.Guards.ReadStateAsync(
            connection.DbConnection, TransactionOf(connection), guard, cancellationToken);
        return state != GuardState.Missing;
    }
}
