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
        if (eventData.Context is not { } context || fences.Find(context) is not { } leader) return result;
        FailureCleanup.ForgetDisposedTransaction(context);
        leader.ThrowIfCannotWrite();
        // A pool restores this setting and the event for the context's next user.
        context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        // Only the event comes after the rollback of a concurrency conflict.
        context.SaveChangesFailed -= OnFailed;
        context.SaveChangesFailed += OnFailed;
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(SavingChanges(eventData, result));

    private static void OnFailed(object? context, SaveChangesFailedEventArgs _) => FailureCleanup.AfterRollback((DbContext?)context);
}
