using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>
/// Owns one fenced transaction, with or without a tick: it begins, checks the token, runs the work and commits, and never
/// continues on another connection. An ORM overrides the three steps that its own bookkeeping has to see.
/// </summary>
internal class FencedTransaction(SqlFence fence, DbConnection connection, FencingToken token, Tick? tick, IsolationLevel level)
{
    private static readonly ConditionalWeakTable<DbConnection, FencedTransaction> Working = [];

    private DbTransaction? _transaction;
    private TickClaim? _claim;
    private bool _wasClosed;
    private bool _isMarked;

    /// <summary>The public method that runs this transaction, for messages.</summary>
    public virtual string Method => HasTick ? nameof(SqlFence.ExecuteOnceAsync) : nameof(SqlFence.ExecuteAsync);

    protected FenceRow Row { get; } = fence.Row(connection, token, ownsTransaction: true);

    protected bool HasTick => tick is not null;

    protected IsolationLevel Level => level;

    /// <summary>Returns the transaction whose work is using the connection, if there is one.</summary>
    public static FencedTransaction? On(DbConnection connection) => Working.TryGetValue(connection, out var owner) ? owner : null;

    /// <summary>With a tick that is done, it returns the default value, and the work does not run.</summary>
    public async Task<T> RunAsync<T>(
        Func<DbConnection, DbTransaction, CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        try
        {
            if (await BeginAsync(cancellationToken) is not { } transaction) return default!;
            using ReopenBlocker blocker = new(connection, Row.Provider, ConnectionLost);
            T result;
            Working.AddOrUpdate(connection, this);
            try
            {
                result = await work(connection, transaction, cancellationToken);
            }
            finally
            {
                Working.Remove(connection);
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (connection.State is ConnectionState.Closed or ConnectionState.Broken) throw ConnectionLost();
            await CommitAsync(transaction);
            return result;
        }
        catch
        {
            _claim?.Abandon();
            throw;
        }
        finally
        {
            await EndAsync();
        }
    }

    /// <summary>Keeps a statement from committing by itself after the database has ended the transaction.</summary>
    public Task ThrowIfEndedAsync(DbTransaction transaction) =>
        RequireIntactAsync(() => Row.ExecuteAsync(Row.Table.RequireTransaction, transaction));

    /// <summary>Opens the connection and calls <see cref="BeginFencedAsync"/>. Returns null if the tick is done.</summary>
    protected virtual async Task<DbTransaction?> BeginAsync(CancellationToken cancellationToken)
    {
        if (connection.State == ConnectionState.Broken) await connection.CloseAsync();
        _wasClosed = connection.State == ConnectionState.Closed;
        if (_wasClosed) await ReopenCheck.OpenAsync(connection, cancellationToken);
        return await BeginFencedAsync(cancellationToken);
    }

    protected virtual Task CommitAsync(DbTransaction transaction) => RequireIntactAsync(async () =>
    {
        await CompleteAsync(transaction, Row.Table.CommitIfIntact);
        if (Row.Table.CommitIfIntact is null) await transaction.CommitAsync();
        else _isMarked = false;
    });

    /// <summary>Rolls back what is not committed, and leaves the connection as it was found.</summary>
    protected virtual async Task EndAsync()
    {
        await Rollback.OrCloseAsync(_transaction, connection);
        if (_isMarked) await Row.UnmarkAsync(token);
        if (_wasClosed) await connection.CloseAsync();
    }

    protected async Task<DbTransaction?> BeginFencedAsync(CancellationToken cancellationToken)
    {
        _claim = tick is null ? null : new TickClaim(fence, Row, token, tick);
        _transaction = _claim is null
            ? await fence.BeginAsync(Row, token, level, cancellationToken)
            : await _claim.BeginAsync(level, cancellationToken);
        _isMarked = true;
        ReopenCheck.Stop(connection);
        return _transaction;
    }

    /// <summary>Completes the tick, if there is one, and runs a last statement in the same round trip.</summary>
    protected Task CompleteAsync(DbTransaction transaction, string? last) =>
        _claim?.CompleteAsync(transaction, last) ?? Row.ExecuteAsync(last, transaction);

    /// <summary>Runs a step that fails if the transaction was aborted or has ended.</summary>
    protected async Task RequireIntactAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception exception) when (
            exception is InvalidOperationException || (exception is DbException error && Row.Classify(error) == SqlErrorKind.NotIntact))
        {
            throw new FenceException(
                FenceProblem.TransactionAborted,
                $"The fenced transaction of {Row.Subject} ended before its work did, so {Method} could not commit it. "
                + "The work must not catch an error that aborts the transaction, and must not commit or roll back itself.",
                exception);
        }
    }

    private FenceException ConnectionLost() => new(
        FenceProblem.TransactionAborted,
        $"The fenced transaction of {Row.Subject} lost its connection and was rolled back, possibly because "
        + $"another leader took over. Retry the whole call of {Method}, not a statement inside it.");
}
