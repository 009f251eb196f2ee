using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>In an atomic run, lets EF Core set its savepoints through the transaction's methods. It would send raw SQL.</summary>
internal sealed class NestedTransactions(IRelationalTransactionFactory own, ISqlGenerationHelper sql) : IRelationalTransactionFactory
{
    public static void AddTo(IServiceCollection services)
    {
        if (services.LastOrDefault(each => each.ServiceType == typeof(IRelationalTransactionFactory))?.ImplementationType is not { } own)
            return;
        services.AddSingleton<IRelationalTransactionFactory>(provider => new NestedTransactions(
            (IRelationalTransactionFactory)ActivatorUtilities.CreateInstance(provider, own),
            provider.GetRequiredService<ISqlGenerationHelper>()));
    }

    public RelationalTransaction Create(
        IRelationalConnection connection, DbTransaction transaction, Guid transactionId,
        IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool transactionOwned) => transaction is NestedTransaction
        ? new Nested(connection, transaction, transactionId, logger, transactionOwned, sql)
        : own.Create(connection, transaction, transactionId, logger, transactionOwned);

    private sealed class Nested(
        IRelationalConnection connection, DbTransaction transaction, Guid id,
        IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool isOwned, ISqlGenerationHelper sql)
        : RelationalTransaction(connection, transaction, id, logger, isOwned, sql)
    {
        public override void CreateSavepoint(string name) => this.GetDbTransaction().Save(name);

        public override void RollbackToSavepoint(string name) => this.GetDbTransaction().Rollback(name);

        public override void ReleaseSavepoint(string name) => this.GetDbTransaction().Release(name);

        public override Task CreateSavepointAsync(string name, CancellationToken cancellationToken = default) =>
            this.GetDbTransaction().SaveAsync(name, cancellationToken);

        public override Task RollbackToSavepointAsync(string name, CancellationToken cancellationToken = default) =>
            this.GetDbTransaction().RollbackAsync(name, cancellationToken);

        public override Task ReleaseSavepointAsync(string name, CancellationToken cancellationToken = default) =>
            this.GetDbTransaction().ReleaseAsync(name, cancellationToken);
    }
}
