using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>Follows each transaction of leader work to its end, and refuses a commit that would be incomplete.</summary>
internal sealed class TransactionFence(ContextFences fences) : DbTransactionInterceptor
{
    public override DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        if (ContextClaim.Find(eventData.Context, result) is { } claim) UnsavedChanges.Watch(claim, eventData.Context!);
        return result;
    }

    public override ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionUsed(connection, eventData, result));

    public override InterceptionResult TransactionCommitting(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        if (OnCommitting(transaction, eventData) is { } claim)
            Synchronously.Run(() => ContextClaim.CompleteAsync(claim, transaction));
        return result;
    }

    public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (OnCommitting(transaction, eventData) is { } claim) await ContextClaim.CompleteAsync(claim, transaction);
        return result;
    }

    public override void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (ContextState.Find(eventData.Context) is null) return;
        DbConnection connection = eventData.Context!.Database.GetDbConnection();
        ContextClaim.Find(eventData.Context, transaction)?.OnCommitted();
        CheckedTransaction.OnEnded(connection);
        ReopenCheck.EndImplicit(connection);
    }

    public override Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    public override void TransactionFailed(DbTransaction transaction, TransactionErrorEventData eventData)
    {
        TickClaim? claim = ContextClaim.Find(eventData.Context, transaction);
        // Only a commit that was sent has an unknown outcome. After other errors, the transaction may go on.
        if (eventData.Action == "Commit" && claim is { IsCompleted: true } or { Row.OwnsTransaction: false }) claim.Abandon();
        if (eventData.Action == "ReleaseSavepoint") ContextState.Find(eventData.Context)?.IgnoredFailure = eventData.Exception;
    }

    public override Task TransactionFailedAsync(
        DbTransaction transaction, TransactionErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionFailed(transaction, eventData);
        return Task.CompletedTask;
    }

    public override InterceptionResult TransactionRollingBack(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        ContextState.Find(eventData.Context)?.Claim?.IsEnded = true;
        return result;
    }

    public override ValueTask<InterceptionResult> TransactionRollingBackAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) =>
        new(TransactionRollingBack(transaction, eventData, result));

    public override void TransactionRolledBack(DbTransaction transaction, TransactionEndEventData eventData) =>
        ConnectionToClose(eventData.Context)?.Close();

    public override Task TransactionRolledBackAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
        ConnectionToClose(eventData.Context)?.CloseAsync() ?? Task.CompletedTask;

    /// <summary>
    /// Returns the connection to close after a rollback, or null. After the work of a fenced transaction has rolled it back, Dapper would
    /// continue in autocommit mode. A closed connection cannot be reopened until the work returns. But closing would delete a SQLite
    /// database in memory.
    /// </summary>
    private static DbConnection? ConnectionToClose(DbContext? context)
    {
        if (context?.Database.GetDbConnection() is not { } connection) return null;
        if (FencedTransaction.On(connection) is null)
        {
            CheckedTransaction.OnEnded(connection);
            return null;
        }

        return Providers.Find(context)?.IsTemporary(connection) == true ? null : connection;
    }

    private TickClaim? OnCommitting(DbTransaction transaction, TransactionEventData eventData)
    {
        fences.Find(eventData.Context)?.ThrowIfCannotCommit(eventData.TransactionId);
        return ContextClaim.Find(eventData.Context, transaction) is { IsCompleted: false } claim ? claim : null;
    }
}
