using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking.Internal;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>Begins each transaction of leader work with the fence's check, and refuses a commit that would be incomplete.</summary>
internal sealed class TransactionFence(ContextFences fences) : DbTransactionInterceptor
{
    public override InterceptionResult<DbTransaction> TransactionStarting(
        DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result) =>
        !result.HasResult && fences.Find(eventData.Context) is { } leader
            ? Synchronously.Run(() => BeginAsync(leader, connection, eventData, CancellationToken.None))
            : result;

    public override ValueTask<InterceptionResult<DbTransaction>> TransactionStartingAsync(
        DbConnection connection,
        TransactionStartingEventData eventData,
        InterceptionResult<DbTransaction> result,
        CancellationToken cancellationToken = default) =>
        !result.HasResult && fences.Find(eventData.Context) is { } leader
            ? new(BeginAsync(leader, connection, eventData, cancellationToken))
            : new(result);

    public override InterceptionResult TransactionCommitting(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        fences.Find(eventData.Context)?.ThrowIfCannotCommit(eventData.TransactionId);
        return result;
    }

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) =>
        new(TransactionCommitting(transaction, eventData, result));

    public override void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (ContextState.Find(eventData.Context) is not null) ReopenCheck.EndImplicit(eventData.Context!.Database.GetDbConnection());
    }

    public override Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    public override void TransactionRolledBack(DbTransaction transaction, TransactionEndEventData eventData) =>
        ConnectionToClose(eventData.Context)?.Close();

    public override Task TransactionRolledBackAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
        ConnectionToClose(eventData.Context)?.CloseAsync() ?? Task.CompletedTask;

    /// <summary>
    /// After the work of a fenced transaction has rolled it back, Dapper would continue in autocommit mode. A closed
    /// connection cannot be reopened until the work returns. But closing would delete a SQLite database in memory.
    /// </summary>
    private static DbConnection? ConnectionToClose(DbContext? context)
    {
        if (context?.Database.GetDbConnection() is not { } connection || FencedTransaction.On(connection) is null) return null;
        return Providers.Find(context)?.IsTemporary(connection) == true ? null : connection;
    }

#pragma warning disable EF1001 // No interceptor sees every end of SaveChanges, so a flag of our own could be stale.
    private static TransactionKind KindIn(DbContext context) =>
        context.GetService<IStateManager>().SavingChanges ? TransactionKind.Implicit : TransactionKind.Explicit;
#pragma warning restore EF1001

    private static async Task<InterceptionResult<DbTransaction>> BeginAsync(
        LeaderContext leader, DbConnection connection, TransactionStartingEventData eventData, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        leader.ThrowIfCannotWrite();
        DbTransaction transaction = leader.State.StartingTransaction is { } owned
            ? await owned.OnStartingAsync(cancellationToken)
            : await leader.BeginAsync(connection, eventData.IsolationLevel, KindIn(eventData.Context!), cancellationToken);
        leader.State.FencedTransactionId = eventData.TransactionId;
        return InterceptionResult<DbTransaction>.SuppressWithResult(transaction);
    }
}
