using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>Makes each context of an atomic run a <see cref="Participant"/>, whichever of these events is its first.</summary>
internal sealed class AtomicInterceptor(ContextFences fences) : DbCommandInterceptor, IDbConnectionInterceptor, IDbTransactionInterceptor
{
    public DbConnection ConnectionCreated(ConnectionCreatedEventData eventData, DbConnection result)
    {
        // A provider may test with a second connection whether the database exists. Its end must not close the context's own.
        bool isOwn = eventData.ConnectionId == eventData.Context?.GetService<IRelationalConnection>().ConnectionId;
        return (isOwn ? Participant.Join(fences, eventData.Context, result)?.Connection : null)
            ?? (result as WorkConnection)?.Driver ?? result;
    }

    public InterceptionResult ConnectionOpening(DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        Participant.Join(fences, eventData.Context)?.OnOpening();
        return result;
    }

    public ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default) =>
        new(ConnectionOpening(connection, eventData, result));

    public InterceptionResult<DbTransaction> TransactionStarting(
        DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result) =>
        Join(eventData, result);

    public ValueTask<InterceptionResult<DbTransaction>> TransactionStartingAsync(
        DbConnection connection,
        TransactionStartingEventData eventData,
        InterceptionResult<DbTransaction> result,
        CancellationToken cancellationToken = default) => new(Join(eventData, result));

    /// <summary>EF Core insists that a transaction has the context's own connection.</summary>
    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        if (result is not WorkTransaction wrapper) return result;
        if (Participant.Join(fences, eventData.Context) is null) return wrapper.Driver;
        IRelationalConnection holder = eventData.Context!.GetService<IRelationalConnection>();
        EntityFrameworkInternals.ReplaceConnection(holder, wrapper.Connection ?? connection);
        return result;
    }

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionUsed(connection, eventData, result));

    public override InterceptionResult<DbCommand> CommandCreating(
        CommandCorrelatedEventData eventData, InterceptionResult<DbCommand> result) => Join(eventData, result);

    private T Join<T>(DbContextEventData eventData, T result)
    {
        Participant.Join(fences, eventData.Context);
        return result;
    }
}
