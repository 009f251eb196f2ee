using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>Makes each context of an atomic run a <see cref="Participant"/> at its first use, and begins its savepoints.</summary>
internal sealed class AtomicInterceptor(ContextFences fences) : DbCommandInterceptor, IDbConnectionInterceptor, IDbTransactionInterceptor
{
    public DbConnection ConnectionCreated(ConnectionCreatedEventData eventData, DbConnection result)
    {
        DbConnection own = (result as WorkConnection)?.Driver ?? result;
        return Participant.Join(fences, eventData.Context, own)?.Atomic.Connection ?? own;
    }

    /// <summary>The run's connection is open. If it was lost, opening it again is refused.</summary>
    public InterceptionResult ConnectionOpening(DbConnection connection, ConnectionEventData eventData, InterceptionResult result) =>
        Participant.Of(eventData.Context) is null && Participant.Join(fences, eventData.Context) is not null
            ? InterceptionResult.Suppress()
            : result;

    public ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default) =>
        new(ConnectionOpening(connection, eventData, result));

    public InterceptionResult ConnectionClosing(DbConnection connection, ConnectionEventData eventData, InterceptionResult result) =>
        Participant.Of(eventData.Context) is null ? result : InterceptionResult.Suppress();

    public ValueTask<InterceptionResult> ConnectionClosingAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result) =>
        new(ConnectionClosing(connection, eventData, result));

    public InterceptionResult<DbTransaction> TransactionStarting(
        DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result) =>
        Participant.Join(fences, eventData.Context) is { } participant
            ? InterceptionResult<DbTransaction>.SuppressWithResult(
                Synchronously.Run(() => participant.BeginAsync(eventData.IsolationLevel, isAsync: false)))
            : result;

    public async ValueTask<InterceptionResult<DbTransaction>> TransactionStartingAsync(
        DbConnection connection,
        TransactionStartingEventData eventData,
        InterceptionResult<DbTransaction> result,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return Participant.Join(fences, eventData.Context) is { } participant
            ? InterceptionResult<DbTransaction>.SuppressWithResult(await participant.BeginAsync(eventData.IsolationLevel, isAsync: true))
            : result;
    }

    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        Participant.Join(fences, eventData.Context);
        return result;
    }

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionUsed(connection, eventData, result));

    public override InterceptionResult<DbCommand> CommandCreating(
        CommandCorrelatedEventData eventData, InterceptionResult<DbCommand> result)
    {
        Participant.Join(fences, eventData.Context)?.Atomic.ThrowIfInScope();
        return result;
    }

    /// <summary>The application's interceptors may send commands of their own in this one's transaction.</summary>
    public override DbCommand CommandCreated(CommandEndEventData eventData, DbCommand result)
    {
        if (Participant.Of(eventData.Context) is { } participant) result.Transaction = participant.Atomic.Transaction;
        return result;
    }
}
