using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// A context's transaction in an atomic run. EF Core ends a <see cref="NestedTransaction"/>, so no interceptor can make that a
/// real commit. Commands and <c>GetDbTransaction</c> get the driver's transaction, because drivers accept no other.
/// </summary>
internal sealed class SavepointTransaction(
    IRelationalConnection connection,
    NestedTransaction nested,
    Guid id,
    IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger,
    bool isOwned,
    ISqlGenerationHelper sql)
    : RelationalTransaction(connection, nested, id, logger, isOwned, sql), IInfrastructure<DbTransaction>
{
    public NestedTransaction Nested => nested;

    DbTransaction IInfrastructure<DbTransaction>.Instance => nested.Driver;

    public override void CreateSavepoint(string name) => nested.Save(name);

    public override Task CreateSavepointAsync(string name, CancellationToken cancellationToken = default) =>
        nested.SaveAsync(name, cancellationToken);

    public override void RollbackToSavepoint(string name) => nested.Rollback(name);

    public override Task RollbackToSavepointAsync(string name, CancellationToken cancellationToken = default) =>
        nested.RollbackAsync(name, cancellationToken);

    public override void ReleaseSavepoint(string name) => nested.Release(name);

    public override Task ReleaseSavepointAsync(string name, CancellationToken cancellationToken = default) =>
        nested.ReleaseAsync(name, cancellationToken);

    internal sealed class Factory(RelationalTransactionFactoryDependencies dependencies) : RelationalTransactionFactory(dependencies)
    {
        public override RelationalTransaction Create(
            IRelationalConnection connection,
            DbTransaction transaction,
            Guid transactionId,
            IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger,
            bool transactionOwned)
        {
            if (Participant.Of(connection.Context) is not { } participant)
            {
                DbTransaction driver = (transaction as WorkTransaction)?.Driver ?? transaction;
                return base.Create(connection, driver, transactionId, logger, transactionOwned);
            }

            NestedTransaction nested = transaction as NestedTransaction
                ?? participant.Atomic.Savepoints.Find(participant)
                ?? throw participant.Atomic.Refuse("pass its own transaction to UseTransaction");
            // EF Core insists on its own connection, where Dapper's transaction shows the container's.
            DbConnection shown = nested.ShownConnection;
            nested.ShownConnection = connection.DbConnection;
            SavepointTransaction created = new(
                connection, nested, transactionId, logger, transactionOwned, Dependencies.SqlGenerationHelper);
            nested.ShownConnection = shown;
            return created;
        }
    }
}
