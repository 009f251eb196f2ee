using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Makes <c>SaveChanges</c> begin a transaction even for a single statement, which <see cref="TransactionFence"/> then fences.
/// So a refusal comes before the first command, and EF Core does not wrap it in a <see cref="DbUpdateException"/>.
/// </summary>
internal sealed class SaveChangesFence(ContextFences fences) : SaveChangesInterceptor
{
    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        LeaderContext? leader = fences.Find(eventData.Context);
        ContextState.Find(eventData.Context)?.SaveOwnsTransaction = eventData.Context!.Database.CurrentTransaction is null;
        if (leader is null) return result;
        leader.ThrowIfCannotWrite();
        // A pool restores this setting for the context's next user.
        eventData.Context!.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(SavingChanges(eventData, result));

    /// <remarks>
    /// SqlClient may throw when the transaction of a lost connection is disposed of. EF Core then keeps that transaction as the
    /// current one, and the fence would refuse all later writes of the context.
    /// </remarks>
    public override void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        if (ContextState.Find(eventData.Context) is not { SaveOwnsTransaction: true }) return;
        if (eventData.Context!.Database is not { CurrentTransaction: not null } database) return;
        if (eventData.Exception is DbUpdateException || !Providers.IsSqlServer(database.ProviderName)) return;
        database.UseTransaction(null);
        database.CloseConnection();
    }

    public override Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }
}
