using System.Data.Common;
using System.Diagnostics;
using System.Net.Sockets;

namespace Tenure;

/// <summary>
/// Ends the server's side of a fenced transaction whose connection was lost. A firewall may reset only the client's side, and the
/// server then keeps the locks for hours. No raise would end that session, because it has the present token.
/// </summary>
/// <param name="row">The fence, on the transaction's connection.</param>
/// <param name="token">The transaction's token.</param>
/// <param name="id">See <see cref="FenceTable.EndLost"/>.</param>
/// <param name="isLost">See <see cref="SqlProvider.WatchLoss"/>.</param>
internal sealed class FencedSession(FenceRow row, FencingToken token, long id, Func<bool> isLost)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>By then, the server's default keepalive has ended the session.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromHours(2);

    /// <summary>Call it when the connection is no longer open. It never blocks.</summary>
    public void OnClosed()
    {
        if (!isLost() || row.Provider.Copy(row.Connection) is not { } copy) return;

        // The caller's ambient transaction must not enlist the copy.
        using (ExecutionContext.SuppressFlow()) _ = Task.Run(async () => await EndAsync(copy).SuppressThrowing());
    }

    private async Task EndAsync(DbConnection pooled)
    {
        await using DbConnection disposed = pooled;

        // Requests that wait for the locks may have filled the pool. But only its connections are certain to have the credentials.
        if (await TryEndOutsidePoolAsync(pooled)) return;
        long began = Stopwatch.GetTimestamp();
        while (!await TryEndAsync(pooled) && Stopwatch.GetElapsedTime(began) < MaxTime) await Task.Delay(Pause);
    }

    private async Task<bool> TryEndOutsidePoolAsync(DbConnection pooled)
    {
        try
        {
            await using DbConnection? spare = await row.Provider.CopyWithoutPoolAsync(pooled);
            if (spare is not null) await SendAsync(spare);
            return spare is not null;
        }
        catch (Exception)
        {
            return false;
        }
    }

    /// <summary>Returns false if another attempt may help.</summary>
    private async Task<bool> TryEndAsync(DbConnection pooled)
    {
        try
        {
            await SendAsync(pooled);
            return true;
        }
        catch (Exception exception) when (exception is DbException or TimeoutException or IOException or SocketException)
        {
            return exception is DbException error
                && (error is { SqlState: not null, IsTransient: false } || row.Provider.IsPermanent(error));
        }
    }

    private async Task SendAsync(DbConnection other)
    {
        try
        {
            await other.OpenAsync();
            await using DbCommand end = new FenceRow(row.Scope, row.Table, other).Command(row.Table.EndLost!, transaction: null, token);
            end.AddParameter("@lost", id);
            await end.ExecuteNonQueryAsync();
        }
        catch (DbException exception) when (row.Provider.CannotEndSession(exception))
        {
            // MySQL reports a session that has ended in this way.
        }
        finally
        {
            await other.CloseAsync();
        }
    }
}
