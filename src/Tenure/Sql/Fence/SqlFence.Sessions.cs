using System.Data;
using System.Data.Common;

namespace Tenure;

// Transactions that an ORM's user controls without the driver's transaction object.
public sealed partial class SqlFence
{
    /// <summary>Checks the token in a <c>TransactionScope</c>. Returns false if the fence has to be raised first.</summary>
    internal async Task<bool> TryCheckEnlistedAsync(DbConnection connection, FencingToken token, CancellationToken cancellationToken)
    {
        FenceRow row = Row(connection, token);
        bool hasToken = await ReportingAsync(row, token, () => row.LockAsync(transaction: null, token, cancellationToken));
        if (!hasToken || !HasRaised(connection, token)) return false;
        OnAccepted(token);
        return true;
    }

    /// <summary>
    /// Begins a fenced transaction again at another isolation level, if only the fence's query keeps the application from setting
    /// that. It is not cancelled, because the caller's transaction must never be left unfenced.
    /// </summary>
    /// <param name="transaction">The driver keeps this object for the new transaction.</param>
    /// <param name="token">Its token.</param>
    /// <param name="level">The level that the application is about to set.</param>
    /// <param name="settings">The statements that it has run so far.</param>
    internal async Task RestartAsync(DbTransaction transaction, FencingToken token, IsolationLevel level, IEnumerable<string> settings)
    {
        CallerContext.Leave();
        if (transaction.Connection is not { } connection) return;
        FenceRow row = Row(connection, token);
        if (row.Provider.RestartAt(level) is not { } restart) return;
        if (await connection.ReadValueAsync(restart.IsNeededAndSafe, transaction, CancellationToken.None) is not true) return;
        await row.ExecuteAsync(restart.Begin, transaction);
        try
        {
            if (!await row.LockAsync(transaction, token, CancellationToken.None)) throw NotRaised(token);
        }
        catch
        {
            await row.ExecuteAsync(restart.Abort, transaction).SuppressThrowing();
            throw;
        }

        foreach (string setting in settings) await row.ExecuteAsync(setting, transaction);
    }
}
