using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>
/// Fences a connection that lost its session in a fenced transaction, and is reopened. EF Core and Dapper do that by
/// themselves, and continue in autocommit mode. With an old token, the connection does not open. With the present one,
/// the new session is marked, so that the next leader ends it too. Behind a pooler, it can only read.
/// </summary>
/// <remarks>
/// <para>
/// This is for transactions that the caller commits. Nothing signals when the caller is done with one: Npgsql and EF Core
/// dispose of it themselves when the session is lost. So <see cref="ReopenBlocker"/> does not fit. It would also refuse
/// a leader that reopens the connection for a new fenced transaction.
/// </para>
/// <para>
/// A pooled DbContext keeps its connection object, and may serve an ordinary request next. So the check skips code that
/// is known to be outside the asynchronous flow of the transaction. If in doubt, it checks.
/// </para>
/// </remarks>
internal sealed class ReopenCheck
{
    /// <summary>Runs only behind a pooler. The driver rolls it back when the connection is closed.</summary>
    private const string BeginReadOnly = "BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY";

    private const string EndReadOnly = "ROLLBACK";

    private static readonly AsyncLocal<object?> Flow = new();

    private readonly DbConnection _connection;
    private readonly FenceRow _row;
    private readonly FencingToken _token;
    private readonly TransactionKind _kind;
    private readonly Func<bool>? _isHeld;
    private readonly object? _flow = Flow.Value;
    private readonly Leadership? _leadership = RunContext.Current?.Leadership;

    /// <summary>Null once the session has ended.</summary>
    private DbTransaction? _transaction;

    private WeakReference<DbTransaction>? _lostTransaction;

    /// <summary>
    /// Whether <see cref="IsOwnFlow"/> holds where the connection is used. A helper method may have begun the
    /// transaction.
    /// </summary>
    private bool _isFlowKnown;

    /// <summary>Whether the connection is in the transaction of <see cref="BeginReadOnly"/>.</summary>
    private bool _isReadOnly;

    /// <summary>Whether a fenced transaction has taken the place of the read-only one.</summary>
    private bool _wasReadOnly;

    private ReopenCheck(DbTransaction transaction, FenceRow row, FencingToken token, TransactionKind kind, Func<bool>? isHeld)
    {
        _connection = row.Connection;
        _transaction = transaction;
        _row = row;
        _token = token;
        _kind = kind;
        _isHeld = isHeld;
        _isFlowKnown = _leadership is not null;
    }

    /// <summary>Whether the caller's next transaction will not begin through the fence, which then could not end a read-only one.</summary>
    private bool IsBorrowed => _kind == TransactionKind.Borrowed && _isHeld is null;

    private bool IsOwnFlow
    {
        get
        {
            if (_isHeld?.Invoke() == true) return true;
            return _leadership is null ? Flow.Value == _flow : RunContext.Current?.Leadership == _leadership;
        }
    }

    /// <summary>Whether the connection has passed to other code, or to a later leadership in the same flow.</summary>
    private bool IsHandedOn
    {
        get
        {
            if (IsOwnFlow) return _leadership is null && HasNewerToken;
            // Code that no longer refers to the lost transaction cannot continue it.
            bool isTransactionReachable = _lostTransaction is not null && _lostTransaction.TryGetTarget(out _);
            return _isFlowKnown || !isTransactionReachable;
        }
    }

    private bool HasNewerToken =>
        _token.Writes?.NewestToken is FencingToken newest && newest.Scope == _token.Scope && newest > _token;

    /// <summary>Whether the application may assume that it is still in a transaction whose session has ended.</summary>
    private bool MayContinueLostTransaction => _transaction is null && _kind != TransactionKind.Implicit && !IsHandedOn;

    /// <summary>Identifies the caller's flow. Call this outside an async method, or the caller does not keep the mark.</summary>
    public static void MarkFlow() => Flow.Value ??= new object();

    /// <summary>Watches the connection of a fenced transaction, in place of its previous one.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="row">The fence, outside the transaction.</param>
    /// <param name="token">The transaction's token.</param>
    /// <param name="kind">Who has begun the transaction.</param>
    /// <param name="isHeld">For a fenced context, returns whether it still belongs to the leadership, whichever thread calls.</param>
    public static void Watch(DbTransaction transaction, FenceRow row, FencingToken token, TransactionKind kind, Func<bool>? isHeld)
    {
        if (row.Table.MarkSession is null) return;
        ReopenCheck? known = Find(row.Connection);
        // A fenced context knows better who uses its connection than an application's additional CheckAsync.
        if (isHeld is null && IsOfContext(row.Connection, transaction)) return;
        // Only a new transaction of its own shows that the application is done with the one that it has lost.
        if (kind == TransactionKind.Implicit && known?.MayContinueLostTransaction == true) return;
        Stop(row.Connection);
        ReopenCheck check = new(transaction, row, token, kind, isHeld);
        FencedConnection.Of(row.Connection).Reopening = check;
        row.Connection.StateChange += check.OnStateChange;
    }

    /// <summary>Whether a fenced context has begun or checked this transaction.</summary>
    public static bool IsOfContext(DbConnection connection, DbTransaction transaction) =>
        Find(connection) is { } known && known._transaction == transaction && known._isHeld?.Invoke() == true;

    public static void Stop(DbConnection connection)
    {
        if (FencedConnection.Find(connection) is not { Reopening: { } check } state) return;
        state.Reopening = null;
        connection.StateChange -= check.OnStateChange;
    }

    /// <summary>Lets a later leadership use a connection that an earlier one has lost.</summary>
    public static async Task HandOverAsync(DbConnection connection, FencingToken token)
    {
        ReopenCheck? check = Find(connection);
        if (check is null || check._token.Scope != token.Scope || check._token >= token) return;
        await check.EndReadOnlyAsync();
        Stop(connection);
    }

    /// <summary>Begins a fenced transaction in place of a read-only one. If that fails, the connection must not stay writable.</summary>
    public static async Task<DbTransaction> WhileWritableAsync(DbConnection connection, Func<Task<DbTransaction>> begin)
    {
        ReopenCheck? check = Find(connection);
        if (check is null || !check._isReadOnly) return await begin();
        try
        {
            check._wasReadOnly = true;
            await check.EndReadOnlyAsync();
            return await begin();
        }
        catch
        {
            await connection.CloseAsync();
            throw;
        }
    }

    /// <summary>Closes a connection that was writable only for an implicit transaction. Reopening makes it read-only again.</summary>
    public static void EndImplicit(DbConnection connection)
    {
        if (Find(connection) is { _wasReadOnly: true }) connection.Close();
    }

    private static ReopenCheck? Find(DbConnection connection) => FencedConnection.Find(connection)?.Reopening;

    private async Task EndReadOnlyAsync()
    {
        if (Interlocked.Exchange(ref _isReadOnly, false)) await _row.ExecuteAsync(EndReadOnly, transaction: null);
    }

    private void OnStateChange(object sender, StateChangeEventArgs change)
    {
        // An earlier handler of this event may have stopped the check.
        if (Find(_connection) != this) return;
        bool isOpen = change.CurrentState == ConnectionState.Open;
        // A keepalive reports a lost session from a timer, so the connection may be open again before that event arrives.
        if (Interlocked.Exchange(ref _transaction, null) is { } transaction)
        {
            _lostTransaction = new(transaction);
            if (!isOpen && !_row.Provider.WasInterrupted(_connection, transaction)) Stop(_connection);
            // The work uses the connection on a thread that it did not start, so the flow says nothing about who reopens it.
            if (!IsOwnFlow && !IsBorrowed && _isHeld is null) _isFlowKnown = false;
        }

        if (_leadership is null) _isFlowKnown |= IsOwnFlow;
        if (isOpen) _isReadOnly = _wasReadOnly = false;
        if (!isOpen || FencedConnection.Of(_connection).IsOpeningFenced || IsHandedOn) return;
        try
        {
            if (_row.Provider.IsMultiplexed(_connection))
            {
                throw GiveUp(
                    $"A connection was lost in a transaction of {_row.Subject}. With Multiplexing, nothing could fence the "
                    + "reopened connection. Retry on a new one, or turn Multiplexing off.");
            }

            if (_row.Provider.MayBeBehindPooler(_row)) MakeReadOnly();
            else MarkSession();
        }
        catch
        {
            _row.Provider.UndoOpen(_connection);
            throw;
        }
    }

    private void MarkSession()
    {
        _row.Provider.ExcludeFromPool(_connection);
        _row.Check(_row.Table.OnMarking(_connection) + _row.Table.MarkSession, _token);
    }

    private void MakeReadOnly()
    {
        _row.Check(_row.Table.Read, _token);
        if (IsBorrowed)
        {
            throw GiveUp(
                $"A connection was lost after CheckAsync for {_row.Subject}. Behind a pooler such as PgBouncer, nothing "
                + "could fence the reopened connection. Retry on a new one, or use ExecuteAsync or FenceDbContext.");
        }

        using DbCommand begin = _row.Command(BeginReadOnly);
        begin.ExecuteNonQuery();
        _isReadOnly = true;
    }

    /// <summary>
    /// Restarts the work, and returns the error to throw. Work that catches this error could keep its connection for ever. The next
    /// leadership starts without the check.
    /// </summary>
    private FenceException GiveUp(string message)
    {
        _token.RestartWork();
        return new FenceException(FenceProblem.TransactionAborted, message);
    }
}
