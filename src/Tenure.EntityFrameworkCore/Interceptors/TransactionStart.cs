using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Begins each transaction of leader work with the fence's check. It runs after the application's interceptors, so these see
/// a transaction neither too early, nor after this class has stopped expecting their commands.
/// </summary>
internal sealed class TransactionStart(ContextFences fences) : DbTransactionInterceptor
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

    public override DbTransaction TransactionStarted(DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        ContextState.Find(eventData.Context)?.Begun?.OnStarted();
        return result;
    }

    public override ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionStarted(connection, eventData, result));

    private static async Task<InterceptionResult<DbTransaction>> BeginAsync(
        LeaderContext leader, DbConnection connection, TransactionStartingEventData eventData, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        leader.ThrowIfCannotWrite();
        DbContext context = eventData.Context!;
        // A provider creates and drops a database through a second connection.
        if (connection != context.Database.GetDbConnection()) throw leader.CannotMigrate();
        TransactionKind kind = EntityFrameworkInternals.IsSaving(context) ? TransactionKind.Implicit : TransactionKind.Explicit;
        // EF Core would wrap a later refusal, and on SQLite this transaction would first wait for the tick's or the seed's.
        if (kind == TransactionKind.Implicit) AtomicTransaction.Of(leader.Effect)?.OnWriteBeside("a context");
        if (kind == TransactionKind.Implicit) leader.Effect?.OnWriteBeside(context.GetType().DisplayName());

        ContextTransaction? owned = leader.State.StartingTransaction;
        // Each write in a transaction that began without the fence is checked.
        bool mayOnlyRead = owned is null && kind == TransactionKind.Explicit;
        if (mayOnlyRead && await leader.Fence.IsReplicaAsync(connection, leader.Token, cancellationToken)) return default;
        DbTransaction transaction = owned is not null
            ? await owned.OnStartingAsync(cancellationToken)
            : await leader.BeginAsync(connection, eventData.IsolationLevel, kind, cancellationToken);
        leader.State.FencedTransactionId = eventData.TransactionId;
        leader.State.Begun = new BegunTransaction(context, eventData.TransactionId, transaction, canRestart: owned is null);
        return InterceptionResult<DbTransaction>.SuppressWithResult(transaction);
    }
}
