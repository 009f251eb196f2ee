using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>The fenced transaction of one command. Disposing of it rolls back what is not committed.</summary>
internal sealed class CommandTransaction(DbTransaction transaction, DbConnection connection) : IDisposable, IAsyncDisposable
{
    public DbTransaction Inner => transaction;

    /// <summary>Whether the command's own SQL may commit or roll back.</summary>
    public bool MayEndItself { get; init; }

    /// <summary>Follows the commit or the rollback.</summary>
    public Func<Task>? OnEndedAsync { get; init; }

    public void Commit()
    {
        try
        {
            transaction.Commit();
        }
        catch (InvalidOperationException) when (MayEndItself && connection.State == ConnectionState.Open)
        {
            // The driver has noticed the end. An error would make the application repeat what has committed.
        }
    }

    public async Task CommitAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        try
        {
            await transaction.CommitAsync(cancellationToken);
        }
        catch (InvalidOperationException) when (MayEndItself && connection.State == ConnectionState.Open)
        {
            // As in Commit.
        }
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
            if (OnEndedAsync is not null) Synchronously.Run(OnEndedAsync);
        }
    }

    public async ValueTask DisposeAsync()
    {
        CallerContext.Leave();
        await Rollback.OrCloseAsync(transaction, connection);
        ReopenCheck.EndImplicit(connection);
        if (OnEndedAsync is not null) await OnEndedAsync();
    }
}
