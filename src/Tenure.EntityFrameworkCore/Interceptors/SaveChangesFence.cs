using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Makes <c>SaveChanges</c> begin a transaction even for a single statement, which <see cref="TransactionStart"/> then fences.
/// So a refusal comes before the first command, and EF Core does not wrap it in a <see cref="DbUpdateException"/>.
/// </summary>
internal sealed class SaveChangesFence(ContextFences fences) : SaveChangesInterceptor
{
    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        if (eventData.Context is not { } context) return result;
        if (fences.HasAtomicRuns && Participant.Join(fences, context) is { Connection: var connection })
        {
            if (connection.Atomic is { } atomic && WolverineOutbox.HasMessages(atomic.Run)) throw atomic.RefuseOutbox();
            // With a savepoint of its own, a failed save does not abort the run's transaction.
            UseTransaction(context);
            if (connection.Atomic is { ErrorsAbort: true, Provider.Server: not null })
                context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
            return result;
        }

        LeaderContext? leader = fences.Find(context);
        if (leader is not null) FailureCleanup.ForgetDisposedTransaction(context);
        if (leader is not null) ThrowIfCannotWrite(context, leader);
        else if (RunFlow.IsSuppressed) RefusedChanges.ThrowIfLeftIn(context);
        // Even ExecuteUnfencedAsync should not save what a rolled-back transaction has left in the tracker.
        if (ContextState.Find(context) is not { } state) return result;
        if (state.Claim is { LacksCommit: true, IsCurrent: false } claim) throw claim.HasFailed();
        if (leader is not null) Leftovers.ThrowIfInDoubt(context, leader);
        Leftovers.Report(context, state);
        if (leader is null) return result;
        // A pool restores this setting and the event for the context's next user.
        UseTransaction(context);
        // Only the event comes after the rollback of a concurrency conflict.
        context.SaveChangesFailed -= OnFailed;
        context.SaveChangesFailed += OnFailed;
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(SavingChanges(eventData, result));

    private static void ThrowIfCannotWrite(DbContext context, LeaderContext leader)
    {
        try
        {
            // A transient error here would be outside EF Core's retries.
            leader.ThrowIfCannotWrite(readsFence: false);
        }
        catch (FenceRefusedException)
        {
            RefusedChanges.Remember(context);
            throw;
        }
    }

    /// <summary>If the application wants none, each command is fenced by itself.</summary>
    private static void UseTransaction(DbContext context)
    {
        if (context.Database.AutoTransactionBehavior == AutoTransactionBehavior.WhenNeeded)
            context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
    }

    private static void OnFailed(object? context, SaveChangesFailedEventArgs failure)
    {
        FailureCleanup.AfterRollback((DbContext?)context);
        if (failure.Exception is FenceException or { InnerException: FenceException }) RefusedChanges.Remember((DbContext)context!);
        // No interceptor of commands sees the error of a batch's later statement.
        if (failure.Exception.InnerException is DbException error && RunContext.Current is { } run) GuardRefusals.Report(run.Token, error);
    }
}
