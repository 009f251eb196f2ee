using System.Data;
using System.Data.Common;
using Tenure.Jobs;

namespace Tenure;

/// <summary>
/// Owns one fenced transaction, with or without a tick: it begins, checks the token, runs the work and commits, and never
/// continues on another connection. An ORM overrides the three steps that its own bookkeeping has to see.
/// </summary>
internal class FencedTransaction(SqlFence fence, DbConnection connection, FencingToken token, Tick? tick, IsolationLevel level)
{
    private DbTransaction? _transaction;
    private TickClaim? _claim;
    private bool _wasClosed;
    private bool _isMarked;

    /// <summary>The public method that runs this transaction, for messages.</summary>
    public virtual string Method => nameof(SqlFence.ExecuteAsync);

    /// <summary>Whether the run's tick or the seed's version was looked up in it. Any other transaction could be repeated.</summary>
    public bool IsOfEffect { get; set; } = tick is not null;

    protected FenceRow Row { get; } = fence.Row(connection, token, ownsTransaction: true);

    /// <summary>What messages call the writer.</summary>
    protected virtual string Writer => nameof(SqlFence);

    /// <summary>The run of a job that makes this transaction, if any.</summary>
    protected virtual TickAttempt? Attempt => tick is null ? RunContext.Current?.Effect as TickAttempt : TickAttempt.Of(tick);

    /// <summary>Whether the connection was opened for this transaction.</summary>
    protected virtual bool WillClose => _wasClosed;

    protected bool HasTick => tick is not null;

    /// <summary>A statement of the work that travels with the end of its tick.</summary>
    protected virtual string? BeforeTickEnds => null;

    protected IsolationLevel Level => level;

    /// <summary>Returns the transaction whose work is using the connection, if there is one.</summary>
    public static FencedTransaction? On(DbConnection connection) => FencedConnection.Find(connection)?.Working;

    /// <summary>With a tick that is done, it returns the default value, and the work does not run.</summary>
    public async Task<T> RunAsync<T>(
        Func<DbConnection, DbTransaction, CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        IEffect? effect = Attempt ?? RunContext.Current?.Effect;
        TickAttempt.Commit? commit = HasTick ? Attempt?.Expect(connection) : null;
        try
        {
            if (await BeginAsync(cancellationToken) is not { } transaction)
            {
                commit?.Confirm();
                return default!;
            }

            using ReopenBlocker blocker = new(connection, Row.Provider, ConnectionLost);
            T result;
            FencedConnection state = FencedConnection.Of(connection);
            state.Working = this;
            // Only an ORM shows whether the work writes.
            if (Writer == nameof(SqlFence)) effect?.Features.Get<UncommittedWrites>().OnWrite(connection);
            try
            {
                result = await work(connection, transaction, cancellationToken);
            }
            finally
            {
                state.Working = null;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (connection.State is ConnectionState.Closed or ConnectionState.Broken) throw ConnectionLost();
            if (!IsOfEffect) effect?.OnWriteBeside(Writer);
            // The work may have claimed the tick itself.
            TickClaim? claim = _claim ?? CheckedTransaction.Find(connection, transaction)?.Claim;
            claim?.ThrowIfCannotCommit();
            await CommitAsync(transaction);
            claim?.OnCommitted();
            commit?.Confirm();
            return result;
        }
        catch (Exception exception)
        {
            if (exception is FenceException ofFence) FailedWrites.Report(token, ofFence);
            if (exception is DbException ofDatabase) GuardRefusals.Report(token, ofDatabase);
            // A refused transaction takes the marks, too.
            _isMarked |= exception is FenceRefusedException && !WillClose && On(connection) is null;
            _claim?.Abandon();
            if (_claim is not null && _transaction is not null) await _claim.RestoreDatabaseAsync(_transaction);
            throw;
        }
        finally
        {
            if (_transaction is not null) CheckedTransaction.OnEnded(connection);
            await EndAsync();
        }
    }

    /// <summary>Opens the connection and calls <see cref="BeginFencedAsync"/>. Returns null if the tick is done.</summary>
    protected virtual async Task<DbTransaction?> BeginAsync(CancellationToken cancellationToken)
    {
        if (connection.State == ConnectionState.Broken) await connection.CloseAsync();
        _wasClosed = connection.State == ConnectionState.Closed;
        if (_wasClosed) await FencedConnection.OpenAsync(connection, cancellationToken);
        return await BeginFencedAsync(cancellationToken);
    }

    protected virtual Task CommitAsync(DbTransaction transaction) => Row.RequireIntactAsync(Method, async () =>
    {
        await (_claim?.CompleteAsync(transaction, BeforeTickEnds, Row.Table.CommitAfterEffect)
            ?? Row.ExecuteAsync(Row.Table.CommitIfIntact, transaction));
        if (Row.Table.CommitIfIntact is null) await transaction.CommitAsync();
        _isMarked = !Row.Table.CommitUnmarks;
        if (!_isMarked) Row.Table.OnUnmarked(connection, token);
    });

    /// <summary>Rolls back what is not committed, and leaves the connection as it was found.</summary>
    protected virtual async Task EndAsync()
    {
        await Rollback.OrCloseAsync(_transaction, connection);
        if (_isMarked) await Row.UnmarkAsync(token, WillClose);
        if (_wasClosed) await connection.CloseAsync();
        else if (_transaction is not null && SessionFence.On(connection) is { } session) await session.RenewAsync();
    }

    protected virtual async Task<DbTransaction?> BeginFencedAsync(CancellationToken cancellationToken)
    {
        Row.OwnsTick = HasTick;
        _claim = tick is null ? null : new TickClaim(fence, Row, token, tick, Attempt);
        _transaction = _claim is null
            ? await fence.BeginAsync(Row, token, level, cancellationToken)
            : await _claim.BeginAsync(level, cancellationToken);
        _isMarked = true;
        ReopenCheck.Stop(connection);
        return _transaction;
    }

    private FenceException ConnectionLost() => new(
        FenceProblem.TransactionAborted,
        $"The fenced transaction of {Row.Subject} lost its connection and was rolled back, possibly because "
        + $"another leader took over. Retry the whole call of {Method}, not a statement inside it.");
}
