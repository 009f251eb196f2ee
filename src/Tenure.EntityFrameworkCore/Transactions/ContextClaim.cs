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
        DbConnection connection = context.Database.GetDbConnection();
        TickAttempt? attempt = TickAttempt.Of(tick);
        TickAttempt.Commit? commit = attempt?.Expect(connection);
        LeaderContext leader = LeaderContext.Require(context, Method);
        leader.Fence.ThrowIfForeign(tick, leader.Token);
        leader.ThrowIfCannotWrite();
        IDbContextTransaction current = context.Database.CurrentTransaction ?? throw new InvalidOperationException(
            $"{name} has no transaction in which {Method} could store the tick {tick}. Begin one first, or use "
            + "ExecuteOnceAsync.");

        // Only a transaction that the context has begun is certain to commit through it.
        bool seesCommit = leader.State.FencedTransactionId == current.TransactionId;
        TickClaim claim = new(
            leader.Fence, leader.Fence.Row(connection, leader.Token, ownsTransaction: seesCommit), leader.Token, tick, attempt)
        {
            Expected = commit,
            Refusal = FindRefusal(context, leader.State, tick),
        };
        if (!seesCommit) await leader.CheckAsync(current, cancellationToken);
        bool isClaimed = await claim.JoinAsync(current.GetDbTransaction(), cancellationToken);
        if (!isClaimed || !seesCommit) commit?.Confirm();
        if (!isClaimed) return false;

        leader.State.ClaimedTick = tick.Id;
        leader.State.Claim = seesCommit ? claim : null;
        ContextFences.InterceptorsOf(context).OfType<ConnectionFence>().First().Watch(context, connection);
        return true;
    }

    /// <summary>A retry keeps the failed attempt's entities, and an outbox in the same scope keeps its messages.</summary>
    public static InvalidOperationException HasFailed(DbContext context, ContextState state) => new(
        $"{context.GetType().Name} has claimed the tick {state.ClaimedTick} in a transaction that has ended without a commit, "
        + "and its scope may still hold that attempt's changes. Let the run fail, so that the job's Attempts repeat it, "
        + "or retry in a new scope.");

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

    private static InvalidOperationException? FindRefusal(DbContext context, ContextState state, Tick tick)
    {
        if (state.ClaimedTick == tick.Id) return HasFailed(context, state);
        string name = context.GetType().Name;
        return context.ChangeTracker.HasChanges()
            ? new($"{name} has unsaved changes, which would be saved again if the tick {tick} were done. Call {Method} first.")
            : null;
    }
}
