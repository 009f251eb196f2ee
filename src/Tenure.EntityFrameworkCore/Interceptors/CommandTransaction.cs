using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>The fenced transaction of one command. Disposing of it rolls back what is not committed.</summary>
internal sealed class CommandTransaction(DbTransaction transaction, DbConnection connection) : IDisposable, IAsyncDisposable
{
    public DbTransaction Inner => transaction;

    public static CommandTransaction? TakeFrom(DbContext? context)
    {
        if (ContextState.Find(context) is not { CommandTransaction: { } current } state) return null;
        state.CommandTransaction = null;
        return current;
    }

    public void Dispose()
    {
        try
        {
            transaction.Dispose();
        }
        finally
        {
            ReopenCheck.EndImplicit(connection);
        }
    }

    public async ValueTask DisposeAsync()
    {
        CallerContext.Leave();
        await Rollback.OrCloseAsync(transaction, connection);
        ReopenCheck.EndImplicit(connection);
    }
}
