using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>Ends what the fence has begun for a write that has failed or was cancelled.</summary>
internal sealed class FailureCleanup : DbCommandInterceptor, ISaveChangesInterceptor
{
    public override void CommandFailed(DbCommand command, CommandErrorEventData eventData)
    {
        using CommandTransaction? own = Fail(eventData);
        if (own is not null) ThrowIfDueToTransaction(command, eventData);
    }

    public override void CommandCanceled(DbCommand command, CommandEndEventData eventData) => Fail(eventData)?.Dispose();

    public override async Task CommandFailedAsync(
        DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        await using CommandTransaction? own = Fail(eventData);
        if (own is not null) ThrowIfDueToTransaction(command, eventData);
    }

    public override Task CommandCanceledAsync(
        DbCommand command, CommandEndEventData eventData, CancellationToken cancellationToken = default) =>
        Fail(eventData)?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    void ISaveChangesInterceptor.SaveChangesFailed(DbContextErrorEventData eventData) => AfterRollback(eventData.Context);

    void ISaveChangesInterceptor.SaveChangesCanceled(DbContextEventData eventData) => AfterRollback(eventData.Context);

    Task ISaveChangesInterceptor.SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken) =>
        SaveChangesCanceledAsync(eventData, cancellationToken);

    public Task SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken = default)
    {
        AfterRollback(eventData.Context);
        return Task.CompletedTask;
    }

    public static void AfterRollback(DbContext? context)
    {
        if (context is null || ContextState.Find(context) is null || !context.Database.IsRelational()) return;
        ForgetDisposedTransaction(context);
        ReopenCheck.EndImplicit(context.Database.GetDbConnection());
    }

    /// <summary>
    /// Makes the context drop a transaction that has been disposed of. SqlClient and MySqlConnector may throw when the transaction of a
    /// lost connection is disposed of. EF Core then keeps it as the current one, and later writes would fail.
    /// </summary>
    public static void ForgetDisposedTransaction(DbContext context)
    {
        if (context.Database.CurrentTransaction is not RelationalTransaction current) return;
        if (!EntityFrameworkInternals.IsDisposed(current)) return;
        context.Database.UseTransaction(null);
        context.Database.CloseConnection();
    }

    private static void ThrowIfDueToTransaction(DbCommand command, CommandErrorEventData eventData)
    {
        if (eventData.Exception is DbException error && Providers.Find(eventData.Context!)?.FailsInTransaction(error) == true)
            throw CommandTransaction.Refuse(Writes.CodeOf(command, eventData.Context!), error);
    }

    /// <summary>Returns the command's own transaction. The failure may have ended any other, so later writes check it again.</summary>
    private static CommandTransaction? Fail(CommandEventData eventData)
    {
        if (ContextState.Find(eventData.Context) is not { } state) return null;
        if (eventData is CommandErrorEventData { Exception: DbException error } && state.MarkedBy is { } leader)
            ReportIfDueToFence(leader, eventData, error);
        state.FencedTransactionId = null;
        return ContextState.TakeCommandTransaction(eventData.Context);
    }

    /// <summary>
    /// Reports a command's error if a guard or the fence's transaction has caused it. The application may catch it, so the fix is
    /// in the log and in the health check.
    /// </summary>
    private static void ReportIfDueToFence(LeaderContext leader, CommandEventData eventData, DbException error)
    {
        GuardRefusals.Report(leader.Token, error);
        if (leader.State.IsUnfenced || Providers.Find(eventData.Context!)?.FailsInTransaction(error) != true) return;
        FailedWrites.Report(
            leader.Token,
            $"A statement of {eventData.Context!.GetType().DisplayName()} cannot run in a fenced transaction, which begins with a query. "
            + "Pass an isolation level to BeginTransaction or ExecuteFencedAsync, and run anything else in ExecuteUnfencedAsync.");
    }
}
