using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Tenure;

// How the drivers pool, lose and reopen sessions. The "open event" is DbConnection.StateChange to Open.
internal abstract partial class SqlProvider
{
    /// <summary>Null if the database runs in this process.</summary>
    public virtual ServerStatements? Server => null;

    /// <summary>Whether the driver runs a command in autocommit mode if its transaction was rolled back.</summary>
    public virtual bool IgnoresEndedTransaction => false;

    /// <summary>Whether a handler of the open event can run asynchronous commands, and wait for them.</summary>
    public virtual bool AllowsAsyncInOpenEvent => true;

    /// <summary>Whether the next user of a pooled session inherits its marks, and would pass the guards.</summary>
    public bool PoolKeepsMarks(DbConnection connection) => FindPoolFix(connection) is not null;

    /// <summary>Returns how to make the pool reset its sessions; null if no mark outlasts a session's use.</summary>
    public virtual string? FindPoolFix(DbConnection connection) => null;

    /// <summary>Whether <see cref="FenceTable.End"/> found no such session, or has no right to end it.</summary>
    public virtual bool CannotEndSession(DbException exception) => true;

    /// <summary>Whether closing the connection deletes its database.</summary>
    public virtual bool IsTemporary(DbConnection connection) => false;

    /// <summary>Returns a closed connection with the same settings and credentials; null if it cannot.</summary>
    public virtual DbConnection? Copy(DbConnection connection) => (connection as ICloneable)?.Clone() as DbConnection;

    /// <summary>Like <see cref="Copy"/>, but the connection does not wait for the pool. Null if it cannot.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the method, a copy gets the new settings.")]
    public virtual DbConnection? CopyWithoutPool(DbConnection connection)
    {
        if (Server is null) return null;
        string settings = $"{connection.ConnectionString};Pooling=false";

        // Npgsql and MySqlConnector keep their passwords and TLS callbacks only in this way.
        if (connection.GetType().GetMethod("CloneWith", [typeof(string)]) is { } cloneWith)
            return (DbConnection?)cloneWith.Invoke(connection, [settings]);

        // Other drivers hide the password of a connection that has been open, and a failed login may lock the account.
        DbConnectionStringBuilder keys = new() { ConnectionString = settings };
        DbConnection? copy = keys.ContainsKey("Password") || keys.ContainsKey("Pwd") ? Copy(connection) : null;
        copy?.ConnectionString = settings;
        return copy;
    }

    /// <summary>Whether the driver shares its sessions among open connections.</summary>
    public virtual bool IsMultiplexed(DbConnection connection) => false;

    /// <summary>Whether a transaction that the driver has begun without a level behaves as one with this level.</summary>
    public virtual bool IsDefaultLevel(IsolationLevel level) => level == IsolationLevel.ReadCommitted;

    /// <summary>Whether each transaction may get another session, so that a session's mark is useless.</summary>
    public virtual bool MayBeBehindPooler(FenceRow row) => false;

    /// <summary>Keeps a session that the next leader may end out of a pool that would not notice that.</summary>
    public virtual void ExcludeFromPool(DbConnection connection)
    {
    }

    /// <summary>Precedes a command in the open event, whose failure may make the driver close the connection.</summary>
    public virtual void AllowCloseInOpenEvent(DbConnection connection)
    {
    }

    /// <summary>Leaves a connection closed whose open event is about to throw. Most drivers would stay open.</summary>
    public virtual void UndoOpen(DbConnection connection) => connection.Close();

    /// <summary>
    /// Whether the session may have ended before the transaction did. A wrong yes costs one query for each reopening.
    /// </summary>
    public virtual bool WasInterrupted(DbConnection connection, DbTransaction transaction)
    {
        try
        {
            return transaction.Connection is not null;
        }
        catch (ObjectDisposedException exception)
        {
            return exception.InnerException is not null;
        }
    }

    /// <summary>
    /// Returns a test for the moment at which the connection is no longer open: whether the driver has lost this transaction's session.
    /// Unlike <see cref="WasInterrupted"/>, it never holds for a session that is back in the pool. Null for an unknown driver.
    /// </summary>
    public virtual Func<bool>? WatchLoss(DbConnection connection, DbTransaction? transaction) => null;

    /// <summary>
    /// Precedes the driver's own commit, so that it cannot report success for an aborted transaction. This is for a
    /// database without <see cref="FenceTable.RequireIntact"/>.
    /// </summary>
    public virtual Task PrepareCommitAsync(DbTransaction transaction) => Task.CompletedTask;
}
