using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>A tick in a transaction that the application or its framework begins and commits through a context.</summary>
internal sealed class ContextClaim(DbContext owner, string tickId, Guid transactionId, TickClaim stored)
{
    private const string Method = nameof(FenceDatabaseFacadeExtensions.ClaimOnceAsync);

    /// <summary>Whether the application has ended the transaction itself, and so knows that it is over.</summary>
    public bool IsEnded { get; set; }

    public bool IsCurrent => owner.Database.CurrentTransaction?.TransactionId == transactionId;

    /// <summary>It is false if the driver's transaction commits unseen.</summary>
    public bool LacksCommit => stored.Row.OwnsTransaction && !stored.IsCompleted;

    public static async Task<bool> ClaimAsync(DbContext context, Tick tick, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        string name = context.GetType().DisplayName();
        DbConnection connection = context.Database.GetDbConnection();
        TickAttempt? attempt = TickAttempt.Of(tick);
        TickAttempt.Commit? commit = attempt?.Expect(connection);
        LeaderContext leader = LeaderContext.Require(context, Method);
        leader.Fence.ThrowIfForeign(tick, leader.Token);
        leader.ThrowIfCannotWrite();
        IDbContextTransaction current = context.Database.CurrentTransaction ?? throw new InvalidOperationException(
            $"{name} has no transaction in which {Method} could store the tick {tick}. Begin one first. With a mediator, "
            + "call it in the handler, and check that the transaction behavior runs for this request.");

        // Only a transaction that the context has begun is certain to commit through it.
        bool seesCommit = leader.State.Begun?.Id == current.TransactionId;
        TickClaim claim = new(
            leader.Fence, leader.Fence.Row(connection, leader.Token, ownsTransaction: seesCommit), leader.Token, tick, attempt)
        {
            Expected = commit,
            Refusal = FindRefusal(context, leader.State, tick),
        };
        if (leader.State.FencedTransactionId != current.TransactionId) await leader.CheckAsync(current, cancellationToken);
        if (!await claim.JoinAsync(current.GetDbTransaction(), cancellationToken))
        {
            commit?.Confirm();
            return false;
        }

        if (!seesCommit) commit?.Dismiss();
        leader.State.Claim = new ContextClaim(context, tick.Id, current.TransactionId, claim);
        UnsavedChanges.Watch(claim, context);
        ContextFences.InterceptorsOf(context).OfType<ConnectionFence>().First().Watch(context, connection);
        return true;
    }

    /// <summary>Returns the claim in a transaction of a work, whichever method or context has made it.</summary>
    public static TickClaim? Find(DbContext? context, DbTransaction transaction) =>
        ContextState.Find(context) is null
            ? null
            : CheckedTransaction.Find(context!.Database.GetDbConnection(), transaction)?.Claim;

    /// <summary>Precedes the commit, which the driver would report as a success also for an aborted transaction.</summary>
    public static async Task CompleteAsync(TickClaim claim, DbTransaction transaction)
    {
        CallerContext.Leave();
        claim.ThrowIfCannotCommit();
        UnsavedChanges.Report(claim);
        FenceRow row = claim.Row;
        await row.RequireIntactAsync(Method, async () =>
        {
            if (row.OwnsTransaction) await claim.CompleteAsync(transaction, first: null, last: null);
            else await row.ExecuteAsync(row.Table.RequireTransaction, transaction);
            await row.Provider.PrepareCommitAsync(transaction);
        });
    }

    /// <summary>
    /// Returns the error for a use of the context after the claim's transaction was lost. A retry keeps the failed attempt's entities,
    /// and an outbox in the same scope keeps its messages.
    /// </summary>
    public InvalidOperationException HasFailed() => new(
        $"{owner.GetType().DisplayName()} has claimed the tick {tickId} in a transaction that has lost its connection or was rolled "
        + "back, and its scope may still hold that attempt's changes. Let the run fail, so that the job's Attempts repeat "
        + "it, or retry in a new scope.");

    private static InvalidOperationException? FindRefusal(DbContext context, ContextState state, Tick tick)
    {
        if (state.Claim?.IsUnfinished(tick) == true) return state.Claim.HasFailed();
        string name = context.GetType().DisplayName();
        return context.ChangeTracker.HasChanges()
            ? new($"{name} has unsaved changes, which would be saved again if the tick {tick} were done. Call {Method} first.")
            : null;
    }

    /// <summary>A context that has committed the tick may go on to claim it in another tenant's database.</summary>
    private bool IsUnfinished(Tick tick) => tick.Id == tickId && !stored.IsCommitted;
}
