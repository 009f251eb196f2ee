using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>A tick in a transaction that the application or its framework begins and commits through a context.</summary>
internal static class ContextClaim
{
    private const string Method = nameof(FenceDatabaseFacadeExtensions.ClaimOnceAsync);

    public static async Task<bool> ClaimAsync(DbContext context, Tick tick, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        string name = context.GetType().Name;
        LeaderContext leader = LeaderContext.Require(context, Method);
        leader.Fence.ThrowIfForeign(tick, leader.Token);
        leader.ThrowIfCannotWrite();
        IDbContextTransaction current = context.Database.CurrentTransaction ?? throw new InvalidOperationException(
            $"{name} has no transaction in which {Method} could store the tick {tick}. Begin one first, or use "
            + "ExecuteOnceAsync.");

        // Only a transaction that the context has begun is certain to commit through it.
        bool seesCommit = leader.State.FencedTransactionId == current.TransactionId;
        DbConnection connection = context.Database.GetDbConnection();
        TickAttempt? attempt = TickAttempt.Of(tick);
        TickClaim claim = new(
            leader.Fence, leader.Fence.Row(connection, leader.Token, ownsTransaction: seesCommit), leader.Token, tick, attempt)
        {
            Expected = seesCommit ? attempt?.Expect(connection) : null,
            Refusal = FindRefusal(context, leader.State, tick),
        };
        if (!seesCommit) await leader.CheckAsync(current, cancellationToken);
        bool isClaimed = await claim.JoinAsync(current.GetDbTransaction(), cancellationToken);
        if (isClaimed) leader.State.ClaimedTick = tick.Id;
        else claim.Expected?.Confirm();
        return isClaimed;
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
        FenceRow row = claim.Row;
        await row.RequireIntactAsync(Method, async () =>
        {
            if (row.OwnsTransaction) await claim.CompleteAsync(transaction, last: null);
            else await row.ExecuteAsync(row.Table.RequireTransaction, transaction);
            await row.Provider.PrepareCommitAsync(transaction);
        });
    }

    /// <summary>A retry keeps the failed attempt's entities, and an outbox in the same scope keeps its messages.</summary>
    private static InvalidOperationException? FindRefusal(DbContext context, ContextState state, Tick tick)
    {
        string name = context.GetType().Name;
        if (state.ClaimedTick == tick.Id)
        {
            return new($"{name} has claimed the tick {tick} in a transaction that has failed, and its scope may still hold "
                + "that attempt's changes. Let the run fail, so that the job's Attempts repeat it, or retry in a new scope.");
        }

        return context.ChangeTracker.HasChanges()
            ? new($"{name} has unsaved changes, which would be saved again if the tick {tick} were done. Call {Method} first.")
            : null;
    }
}
