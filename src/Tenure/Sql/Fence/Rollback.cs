using System.Data.Common;

namespace Tenure;

/// <summary>Ends a transaction without hiding its outcome, or the error that a retry policy has to see.</summary>
internal static class Rollback
{
    /// <summary>Rolls back what is not committed. If that fails, it closes the connection, which rolls back too.</summary>
    public static async Task OrCloseAsync(IAsyncDisposable? transaction, DbConnection connection)
    {
        if (transaction is null) return;
        CallerContext.Leave();
        try
        {
            await transaction.DisposeAsync();
        }
        catch (Exception)
        {
            // Any type can come. SqlClient closes a lost connection on another thread, which causes a NullReferenceException here.
            await connection.CloseAsync();
        }
    }
}
