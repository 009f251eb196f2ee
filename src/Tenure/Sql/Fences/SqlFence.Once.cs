using System.Data;
using System.Data.Common;

namespace Tenure;

// Fenced transactions that commit at most once for each tick of a job.
public sealed partial class SqlFence
{
    /// <inheritdoc cref="ExecuteOnceAsync(DbDataSource, FencingToken, Tick, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task}, CancellationToken)"/>
    public Task<bool> ExecuteOnceAsync(
        DbDataSource dataSource, FencingToken token, Tick tick,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, CancellationToken cancellationToken = default) =>
        ExecuteOnceAsync(dataSource, token, tick, IsolationLevel.Unspecified, work, cancellationToken);

    /// <summary>
    /// Runs the work in a fenced transaction on a new connection of the data source, unless the tick is done. The
    /// transaction also stores the tick, so the work commits at most once for it, whichever replica runs it.
    /// </summary>
    /// <inheritdoc cref="ExecuteOnceAsync(DbConnection, FencingToken, Tick, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task}, CancellationToken)"/>
    public async Task<bool> ExecuteOnceAsync(
        DbDataSource dataSource, FencingToken token, Tick tick, IsolationLevel isolationLevel,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(dataSource);
        await using DbConnection connection = dataSource.CreateConnection();
        return await ExecuteOnceAsync(connection, token, tick, isolationLevel, work, cancellationToken);
    }

    /// <inheritdoc cref="ExecuteOnceAsync(DbConnection, FencingToken, Tick, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task}, CancellationToken)"/>
    public Task<bool> ExecuteOnceAsync(
        DbConnection connection, FencingToken token, Tick tick,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, CancellationToken cancellationToken = default) =>
        ExecuteOnceAsync(connection, token, tick, IsolationLevel.Unspecified, work, cancellationToken);

    /// <summary>
    /// Runs the work in a fenced transaction, unless the tick is done. The transaction also stores the tick, so the work
    /// commits at most once for it, whichever replica runs it. A closed connection is opened, and closed again afterwards.
    /// </summary>
    /// <remarks>
    /// Call this once in a run, with all of the tick's writes. If the call fails, you can repeat it, also after a commit whose
    /// response was lost. The work follows the rules of <c>ExecuteAsync</c>.
    /// For a <see cref="Tick.IsRerun"/>, later ticks do not count.
    /// </remarks>
    /// <returns>True if the work ran and is committed. False if this tick or a later one was committed before.</returns>
    /// <exception cref="ArgumentException">The tick belongs to another job than this fence.</exception>
    /// <exception cref="InvalidOperationException">This run of the job has already used its tick in this database.</exception>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader. The work did not run.</exception>
    /// <exception cref="FenceException">The fence could not check the token or the tick, or the transaction ended early.</exception>
    public Task<bool> ExecuteOnceAsync(
        DbConnection connection, FencingToken token, Tick tick, IsolationLevel isolationLevel,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, CancellationToken cancellationToken = default)
    {
        ThrowIfForeign(tick, token);
        return ExecuteAsync(connection, token, tick, isolationLevel, WithResult(work), cancellationToken);
    }

    /// <inheritdoc cref="BeginOnceAsync(DbConnection, FencingToken, Tick, IsolationLevel, CancellationToken)"/>
    public Task<DbTransaction?> BeginOnceAsync(
        DbConnection connection, FencingToken token, Tick tick, CancellationToken cancellationToken = default) =>
        BeginOnceAsync(connection, token, tick, IsolationLevel.Unspecified, cancellationToken);

    /// <summary>
    /// Begins a fenced transaction that also stores the tick, so at most one such transaction commits for it. If another one
    /// is open, this call waits for its outcome.
    /// </summary>
    /// <remarks>
    /// Call this once in a run, and commit all of the tick's writes in the transaction. The remarks of
    /// <c>BeginTransactionAsync</c> apply, so prefer <c>ExecuteOnceAsync</c>.
    /// For a <see cref="Tick.IsRerun"/>, later ticks do not count.
    /// </remarks>
    /// <returns>The driver's transaction, or null if this tick or a later one was committed before.</returns>
    /// <exception cref="ArgumentException">The tick belongs to another job than this fence.</exception>
    /// <exception cref="InvalidOperationException">This run of the job has already used its tick in this database.</exception>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token or the tick.</exception>
    public Task<DbTransaction?> BeginOnceAsync(
        DbConnection connection, FencingToken token, Tick tick, IsolationLevel isolationLevel,
        CancellationToken cancellationToken = default)
    {
        ThrowIfForeign(tick, token);
        ReopenCheck.MarkFlow();
        return BeginOnceAndWatchAsync(connection, token, tick, isolationLevel, cancellationToken);
    }

    private async Task<DbTransaction?> BeginOnceAndWatchAsync(
        DbConnection connection, FencingToken token, Tick tick, IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        FenceRow row = Row(connection, token);
        row.ThrowIfMarksWouldStay(token);
        DbTransaction? transaction = await new TickClaim(this, row, token, tick).BeginAsync(isolationLevel, cancellationToken);
        if (transaction is not null) ReopenCheck.Watch(transaction, row, token, TransactionKind.Explicit, isHeld: null);
        return transaction;
    }

    internal void ThrowIfForeign(Tick tick, FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(token);
        ArgumentNullException.ThrowIfNull(tick);
        if (IsGroup) throw new ArgumentException($"The group '{Scope}' is not a job, so its fence cannot store a tick.", nameof(tick));
        string job = Raiser(token).Scope;
        if (tick.Job != job)
        {
            throw new ArgumentException(
                $"The tick {tick} belongs to the job '{tick.Job}', but this fence is for '{job}'. "
                + "Use the fence of the job's own election.",
                nameof(tick));
        }
    }
}
