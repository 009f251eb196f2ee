using System.Data;
using System.Data.Common;

namespace Tenure;

// Fenced transactions that the fence begins and commits.
public sealed partial class SqlFence
{
    /// <inheritdoc cref="ExecuteAsync{TResult}(DbDataSource, FencingToken, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task{TResult}}, CancellationToken)"/>
    public Task ExecuteAsync(
        DbDataSource dataSource, FencingToken token,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, CancellationToken cancellationToken = default) =>
        ExecuteAsync(dataSource, token, IsolationLevel.Unspecified, WithResult(work), cancellationToken);

    /// <inheritdoc cref="ExecuteAsync{TResult}(DbDataSource, FencingToken, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task{TResult}}, CancellationToken)"/>
    public Task ExecuteAsync(
        DbDataSource dataSource, FencingToken token, IsolationLevel isolationLevel,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, CancellationToken cancellationToken = default) =>
        ExecuteAsync(dataSource, token, isolationLevel, WithResult(work), cancellationToken);

    /// <inheritdoc cref="ExecuteAsync{TResult}(DbDataSource, FencingToken, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task{TResult}}, CancellationToken)"/>
    public Task<TResult> ExecuteAsync<TResult>(
        DbDataSource dataSource, FencingToken token,
        Func<DbConnection, DbTransaction, CancellationToken, Task<TResult>> work, CancellationToken cancellationToken = default) =>
        ExecuteAsync(dataSource, token, IsolationLevel.Unspecified, work, cancellationToken);

    /// <summary>
    /// Runs the work in a fenced transaction on a new connection of the data source, and commits it. If this method
    /// returns, the work is committed, and no higher token was accepted before.
    /// </summary>
    /// <inheritdoc cref="ExecuteAsync{TResult}(DbConnection, FencingToken, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task{TResult}}, CancellationToken)"/>
    public async Task<TResult> ExecuteAsync<TResult>(
        DbDataSource dataSource, FencingToken token, IsolationLevel isolationLevel,
        Func<DbConnection, DbTransaction, CancellationToken, Task<TResult>> work, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(dataSource);
        await using DbConnection connection = dataSource.CreateConnection();
        return await ExecuteAsync(connection, token, isolationLevel, work, cancellationToken);
    }

    /// <inheritdoc cref="ExecuteAsync{TResult}(DbConnection, FencingToken, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task{TResult}}, CancellationToken)"/>
    public Task ExecuteAsync(
        DbConnection connection, FencingToken token,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, CancellationToken cancellationToken = default) =>
        ExecuteAsync(connection, token, IsolationLevel.Unspecified, WithResult(work), cancellationToken);

    /// <inheritdoc cref="ExecuteAsync{TResult}(DbConnection, FencingToken, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task{TResult}}, CancellationToken)"/>
    public Task ExecuteAsync(
        DbConnection connection, FencingToken token, IsolationLevel isolationLevel,
        Func<DbConnection, DbTransaction, CancellationToken, Task> work, CancellationToken cancellationToken = default) =>
        ExecuteAsync(connection, token, isolationLevel, WithResult(work), cancellationToken);

    /// <inheritdoc cref="ExecuteAsync{TResult}(DbConnection, FencingToken, IsolationLevel, Func{DbConnection, DbTransaction, CancellationToken, Task{TResult}}, CancellationToken)"/>
    public Task<TResult> ExecuteAsync<TResult>(
        DbConnection connection, FencingToken token,
        Func<DbConnection, DbTransaction, CancellationToken, Task<TResult>> work, CancellationToken cancellationToken = default) =>
        ExecuteAsync(connection, token, IsolationLevel.Unspecified, work, cancellationToken);

    /// <summary>
    /// Runs the work in a fenced transaction, and commits it. If this method returns, the work is committed, and no higher
    /// token was accepted before. A closed connection is opened, and closed again afterwards.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The work must write through the connection that it is given, and must not commit or roll back. If it throws, the
    /// transaction is rolled back and the exception is rethrown unchanged, so a retry policy can repeat the whole call.
    /// </para>
    /// <para>If the connection is lost, it cannot be reopened until the work has returned.</para>
    /// <para>On MariaDB and MySQL, statements after a deadlock commit by themselves, so the work must not catch one.</para>
    /// </remarks>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader. The work did not run.</exception>
    /// <exception cref="FenceException">
    /// The fence could not check the token, or the transaction ended before the work did
    /// (<see cref="FenceProblem.TransactionAborted"/>).
    /// </exception>
    public async Task<TResult> ExecuteAsync<TResult>(
        DbConnection connection, FencingToken token, IsolationLevel isolationLevel,
        Func<DbConnection, DbTransaction, CancellationToken, Task<TResult>> work, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(token);
        ArgumentNullException.ThrowIfNull(work);
        connection = WorkConnection.Unwrap(connection);
        return await new FencedTransaction(this, connection, token, tick: null, isolationLevel).RunAsync(work, cancellationToken);
    }

    private static Func<DbConnection, DbTransaction, CancellationToken, Task<bool>> WithResult(
        Func<DbConnection, DbTransaction, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        return async (connection, transaction, cancellationToken) =>
        {
            await work(connection, transaction, cancellationToken);
            return true;
        };
    }
}
