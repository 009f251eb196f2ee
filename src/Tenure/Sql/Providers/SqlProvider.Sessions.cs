using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Tenure;

// How the drivers pool, lose and reopen sessions. The "open event" is DbConnection.StateChange to Open.
internal abstract partial class SqlProvider
{
    /// <summary>Null if the database runs in this process.</summary>
    public virtual ServerStatements? Server => null;

    /// <summary>Selects what decides which tables a session's statements mean. Null if no copy can bypass the pool.</summary>
    public virtual string? SessionIdentity => null;

    /// <summary>Releases the lock of EF Core's migrations; null if it ends with its session.</summary>
    public virtual string? DropMigrationLock => null;

    /// <summary>Whether the driver runs a command in autocommit mode if its transaction was rolled back.</summary>
    public virtual bool IgnoresEndedTransaction => false;

    /// <summary>Whether <c>SET LOCAL</c> ends with its transaction.</summary>
    public virtual bool HasLocalSettings => false;

    /// <summary>Whether the statements of a command outside a transaction commit one by one, instead of together.</summary>
    public virtual bool CommitsEachStatement => true;

    /// <summary>Returns the application's function that the connection's data source calls for a session, if it has one.</summary>
    public virtual Delegate? FindInitializer(DbConnection connection) => null;

    /// <summary>Whether a handler of the open event can run asynchronous commands, and wait for them.</summary>
    public virtual bool AllowsAsyncInOpenEvent => true;

    /// <summary>Whether the pool leaves the marks on a session that returns to it.</summary>
    public virtual bool PoolKeepsMarks(DbConnection connection) => false;

    /// <summary>Returns what to change if the next user of this open connection's session could inherit its marks, or null.</summary>
    public virtual string? FindPoolFix(DbConnection connection) => null;

    /// <summary>Whether <see cref="FenceTable.End"/> found no such session, or has no right to end it.</summary>
    public virtual bool CannotEndSession(DbException exception) => true;

    /// <summary>Refuses another product that speaks this database's protocol, but lacks the locks or sessions of a fence.</summary>
    public virtual void ThrowIfCannotFence(DbConnection connection)
    {
    }

    /// <summary>Changes the session's settings that would break an atomic run. Returns what restores them, or null.</summary>
    public virtual Task<string?> PrepareAtomicRunAsync(DbConnection connection, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    /// <summary>The source of the activities that the driver starts before its commands; null if it has none.</summary>
    public virtual string? Activities => null;

    /// <summary>Precedes the refusal of a command in its activity. Returns false if that would do harm, so that it must run.</summary>
    /// <param name="clearsPools">The command's text is unknown. It may release a lock, whose session must then end instead.</param>
    public virtual bool PrepareStop(bool clearsPools) => true;

    /// <summary>Whether the driver itself sends the command whose activity starts, to cancel or to roll back.</summary>
    public virtual bool IsCleaningUp() => false;

    /// <summary>Returns a transient error of the driver's own class; null if that has no public constructor.</summary>
    public virtual DbException? TransientError(string message, Exception cause) => null;

    /// <summary>Whether the connection string forbids all writes, on a database that has no query for that.</summary>
    public virtual bool IsReadOnly(DbConnection connection) => false;

    /// <summary>Whether closing the connection deletes its database.</summary>
    public virtual bool IsTemporary(DbConnection connection) => false;

    /// <summary>Returns a closed connection with the same settings and credentials; null if it cannot.</summary>
    public virtual DbConnection? Copy(DbConnection connection) => (connection as ICloneable)?.Clone() as DbConnection;

    /// <summary>Like <see cref="Copy"/>, but the connection does not wait for the pool. Null if it cannot.</summary>
    public virtual Task<DbConnection?> CopyWithoutPoolAsync(DbConnection connection) => Task.FromResult<DbConnection?>(null);

    /// <summary>Whether the driver shares its sessions among open connections.</summary>
    public virtual bool IsMultiplexed(DbConnection connection) => false;

    /// <summary>Whether a transaction that the driver has begun without a level behaves as one with this level.</summary>
    public virtual bool IsDefaultLevel(IsolationLevel level) => level == IsolationLevel.ReadCommitted;

    /// <summary>Whether each transaction may get another session, so that a session's mark is useless.</summary>
    public virtual bool MayBeBehindPooler(FenceRow row) => false;

    /// <summary>Whether a pooler lends a session to these connections only for each transaction.</summary>
    public virtual Task<bool> SharesSessionsAsync(Func<CancellationToken, ValueTask<DbConnection>> open, CancellationToken lost) =>
        Task.FromResult(false);

    /// <summary>Keeps a session that the next leader may end out of a pool that would not notice that.</summary>
    /// <returns>A call that undoes this, if anything was done.</returns>
    public virtual Action? ExcludeFromPool(DbConnection connection) => null;

    /// <summary>Whether the pool of <see cref="ExcludeFromPool"/> removes a session's marks before its next user's first command.</summary>
    public virtual bool UnmarksWhenLending(DbConnection connection) => false;

    /// <summary>Without sessions: asks before each commit until the connection is closed. Returns false if the driver cannot.</summary>
    /// <remarks>An exception also refuses the commit.</remarks>
    public virtual bool TryCheckCommits(DbConnection connection, Func<bool> mayCommit) => false;

    /// <summary>Returns a closed connection that can read during such a check; null if the commit locks out readers.</summary>
    public virtual DbConnection? CopyBesideCommit(DbConnection connection) => null;

    /// <summary>Closes the idle sessions of the connection's pool, and the others when they return. Each driver has this method.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the method, the pool closes them later.")]
    public virtual void ClearPool(DbConnection connection) => connection.GetType().GetMethod("ClearPool")?.Invoke(null, [connection]);

    /// <summary>Lets the connection's data source use the types that a migration has added since it first connected.</summary>
    public virtual Task ReloadTypesAsync(DbConnection connection, CancellationToken cancellationToken) => Task.CompletedTask;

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

    /// <summary>Whether the driver sends the savepoint of <see cref="DbTransaction.SaveAsync"/> with the next command.</summary>
    public virtual bool DefersSavepoints => false;

    /// <summary>Only the drivers' own method keeps their passwords and TLS callbacks. A wrapped connection lacks it.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the method, the caller uses the pool.")]
    protected static async Task<DbConnection?> CloneWithoutPoolAsync(DbConnection connection, string furtherSettings = "")
    {
        string settings = $"{connection.ConnectionString};Pooling=false{furtherSettings}";
        Type driver = connection.GetType();

        // Npgsql's documentation suggests password providers whose synchronous form only throws.
        object? cloning = driver.GetMethod("CloneWithAsync")?.Invoke(connection, [settings, CancellationToken.None]);
        if (cloning?.GetType().GetMethod(nameof(ValueTask.AsTask))?.Invoke(cloning, []) is not Task clone)
            return (DbConnection?)driver.GetMethod("CloneWith", [typeof(string)])?.Invoke(connection, [settings]);
        await clone;
        return (DbConnection?)clone.GetType().GetProperty(nameof(Task<>.Result))?.GetValue(clone);
    }
}
