using System.Data;
using System.Data.Common;
using Tenure.Jobs;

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
    /// response was lost. The work follows the rules of <c>ExecuteAsync</c>. A cancelled run commits nothing,
    /// whichever token it passes.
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
    /// <c>BeginTransactionAsync</c> apply, so prefer <c>ExecuteOnceAsync</c>. Pass the run's cancellation token to
    /// the commit, so that a run that has ended early commits nothing.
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

    /// <summary>
    /// Checks the token and stores the tick in a transaction that you or a framework have begun, so at most one such
    /// transaction commits for it. If another one is open, this call waits for its outcome.
    /// </summary>
    /// <remarks>
    /// Call this once in a run, before the transaction's first read, write and savepoint. If it throws, roll back.
    /// Afterwards the transaction is like one of <c>BeginOnceAsync</c>. With a fenced <c>DbContext</c>, prefer
    /// <c>Database.ClaimOnceAsync</c>, which also checks the commit.
    /// </remarks>
    /// <returns>True if you have to do the tick's work, and commit. False if the tick is done: write nothing.</returns>
    /// <exception cref="ArgumentException">The tick belongs to another job than this fence.</exception>
    /// <exception cref="InvalidOperationException">
    /// This run has already used its tick in this database, or the transaction began before the fence was raised.
    /// </exception>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token or the tick.</exception>
    public Task<bool> ClaimOnceAsync(
        DbTransaction transaction, FencingToken token, Tick tick, CancellationToken cancellationToken = default)
    {
        ThrowIfForeign(tick, token);
        ReopenCheck.MarkFlow();
        return CheckAndClaimAsync();

        async Task<bool> CheckAndClaimAsync()
        {
            CallerContext.Leave();
            (DbConnection connection, transaction) = WorkConnection.Unwrap(transaction);
            await CheckAndWatchAsync(transaction, token, isHeld: null, cancellationToken);
            TickClaim claim = new(this, Row(connection, token), token, tick, TickAttempt.Of(tick));
            return await claim.JoinAsync(transaction, cancellationToken);
        }
    }

    private async Task<DbTransaction?> BeginOnceAndWatchAsync(
        DbConnection connection, FencingToken token, Tick tick, IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        FenceRow row = Row(connection, token);
        row.ThrowIfMarksWouldStay(token);
        TickClaim claim = new(this, row, token, tick, TickAttempt.Of(tick));
        DbTransaction? transaction = await claim.BeginAsync(isolationLevel, cancellationToken);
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
