using System.Data;
using System.Data.Common;

namespace Tenure.Sql.Tests;

/// <summary>The two kinds of transaction that store a tick, with any token and without a host.</summary>
internal static class Ticks
{
    /// <summary>Runs the work in the transaction that an atomic job is built on. Returns false if the tick is done.</summary>
    public static Task<bool> RunTickAsync(
        this SqlFence fence, DbConnection connection, FencingToken token, Tick tick,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, IsolationLevel level = IsolationLevel.Unspecified) =>
        new FencedTransaction(fence, connection, token, tick, level).RunAsync(
            async (_, transaction, cancellationToken) =>
            {
                await work(connection, transaction, cancellationToken);
                return true;
            },
            CancellationToken.None);

    /// <summary>Begins a transaction that the test commits, and claims the tick in it. Returns null if the tick is done.</summary>
    public static async Task<DbTransaction?> ClaimTickAsync(
        this SqlFence fence, DbConnection connection, FencingToken token, Tick tick, IsolationLevel level = IsolationLevel.Unspecified)
    {
        DbTransaction transaction = await fence.BeginTransactionAsync(connection, token, level);
        bool isClaimed = false;
        try
        {
            isClaimed = await fence.ClaimOnceAsync(transaction, token, tick);
            return isClaimed ? transaction : null;
        }
        finally
        {
            if (!isClaimed) await transaction.DisposeAsync();
        }
    }
}
