using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Makes <c>SaveChanges</c> begin a transaction even for a single statement, which <see cref="TransactionFence"/> then fences.
/// So a refusal comes before the first command, and EF Core does not wrap it in a <see cref="DbUpdateException"/>.
/// </summary>
internal sealed class SaveChangesFence(ContextFences fences) : SaveChangesInterceptor
{
    private static readonly FieldInfo? IsDisposed =
        typeof(RelationalTransaction).GetField("_disposed", BindingFlags.Instance | BindingFlags.NonPublic);

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        if (eventData.Context is not { } context || fences.Find(context) is not { } leader) return result;
        ForgetDisposedTransaction(context);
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

    public override void SaveChangesFailed(DbContextErrorEventData eventData) => AfterRollback(eventData.Context);

    public override void SaveChangesCanceled(DbContextEventData eventData) => AfterRollback(eventData.Context);

    public override Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default) =>
        SaveChangesCanceledAsync(eventData, cancellationToken);

    public override Task SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken = default)
    {
        AfterRollback(eventData.Context);
        return Task.CompletedTask;
    }

    private static void OnFailed(object? context, SaveChangesFailedEventArgs _) => AfterRollback((DbContext?)context);

    private static void AfterRollback(DbContext? context)
    {
        if (context is null || ContextState.Find(context) is null || !context.Database.IsRelational()) return;
        ForgetDisposedTransaction(context);
        ReopenCheck.EndImplicit(context.Database.GetDbConnection());
    }

    /// <summary>
    /// SqlClient and MySqlConnector may throw when the transaction of a lost connection is disposed of. EF Core then keeps
    /// it as the current one, and later writes would fail.
    /// </summary>
    private static void ForgetDisposedTransaction(DbContext context)
    {
        if (context.Database.CurrentTransaction is not RelationalTransaction current || IsDisposed?.GetValue(current) is not true) return;
        context.Database.UseTransaction(null);
        context.Database.CloseConnection();
    }
}
