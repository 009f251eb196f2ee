using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Tenure;

/// <summary>A command of a <see cref="WorkConnection"/>, which prepares each of its executions.</summary>
/// <param name="connection">Its first connection.</param>
/// <param name="ownsConnection">Whether it opens and closes the connection for each execution, as a data source's command does.</param>
internal sealed class WorkCommand(WorkConnection connection, bool ownsConnection) : DbCommand
{
    private readonly DbCommand _driver = connection.Driver.CreateCommand();

    private DbConnection? _connection = connection;

    /// <summary>Runs in place of the driver's command, if that cannot have the statements that must follow it.</summary>
    private DbBatch? _batch;

    [AllowNull]
    public override string CommandText { get; set; } = "";

    public override int CommandTimeout { get => _driver.CommandTimeout; set => _driver.CommandTimeout = value; }

    public override CommandType CommandType { get => _driver.CommandType; set => _driver.CommandType = value; }

    public override bool DesignTimeVisible { get; set; }

    public override UpdateRowSource UpdatedRowSource { get; set; }

    protected override DbConnection? DbConnection { get => _connection; set => _connection = value; }

    protected override DbParameterCollection DbParameterCollection => _driver.Parameters;

    protected override DbTransaction? DbTransaction { get; set; }

    public override void Cancel()
    {
        _batch?.Cancel();
        _driver.Cancel();
    }

    /// <summary>It is only a hint, and would use the connection out of turn.</summary>
    public override void Prepare()
    {
    }

    public override int ExecuteNonQuery() => Run(_ => _batch?.ExecuteNonQuery() ?? _driver.ExecuteNonQuery(), CommandBehavior.Default);

    public override object? ExecuteScalar() =>
        Run(_ => _batch is null ? _driver.ExecuteScalar() : _batch.ExecuteScalar(), CommandBehavior.Default);

    public override Task<int> ExecuteNonQueryAsync(CancellationToken cancellationToken) => RunAsync(
        _ => _batch?.ExecuteNonQueryAsync(cancellationToken) ?? _driver.ExecuteNonQueryAsync(cancellationToken),
        CommandBehavior.Default, SessionFence.IsInScope, cancellationToken);

    public override Task<object?> ExecuteScalarAsync(CancellationToken cancellationToken) => RunAsync(
        _ => _batch?.ExecuteScalarAsync(cancellationToken) ?? _driver.ExecuteScalarAsync(cancellationToken),
        CommandBehavior.Default, SessionFence.IsInScope, cancellationToken);

    protected override DbDataReader ExecuteDbDataReader(CommandBehavior behavior) =>
        Run(each => _batch?.ExecuteReader(each) ?? _driver.ExecuteReader(each), behavior);

    protected override Task<DbDataReader> ExecuteDbDataReaderAsync(CommandBehavior behavior, CancellationToken cancellationToken) =>
        RunAsync(
            each => _batch?.ExecuteReaderAsync(each, cancellationToken) ?? _driver.ExecuteReaderAsync(each, cancellationToken),
            behavior, SessionFence.IsInScope, cancellationToken);

    protected override DbParameter CreateDbParameter() => _driver.CreateParameter();

    protected override void Dispose(bool disposing)
    {
        if (disposing) _driver.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>A parameter can be in only one collection.</summary>
    private static void Move(DbParameterCollection from, DbParameterCollection to)
    {
        DbParameter[] parameters = [.. from.Cast<DbParameter>()];
        from.Clear();
        to.AddRange(parameters);
    }

    /// <summary>
    /// A procedure's name, or a text with positional parameters, cannot be followed by what the connection has appended in a
    /// <c>TransactionScope</c>. The statements of a batch also commit together.
    /// </summary>
    private DbBatch? BatchIfNeeded()
    {
        bool isOneStatement = CommandType != CommandType.Text || Parameters is [{ ParameterName: "" }, ..];
        if (!isOneStatement || _driver.CommandText == CommandText) return null;
        DbBatch batch = _driver.Connection!.CreateBatch();
        batch.Timeout = CommandTimeout;
        foreach (string text in _driver.CommandText[CommandText.Length..].TrimStart('\n', ';').Split(';').Prepend(CommandText))
        {
            batch.BatchCommands.Add(batch.CreateBatchCommand());
            batch.BatchCommands[^1].CommandText = text;
        }

        batch.BatchCommands[0].CommandType = CommandType;
        Move(Parameters, batch.BatchCommands[0].Parameters);
        return batch;
    }

    private T Run<T>(Func<CommandBehavior, T> execute, CommandBehavior behavior)
    {
        // A TransactionScope may belong to the application's thread alone.
        bool isInScope = SessionFence.IsInScope;
        return Synchronously.Run(() => RunAsync(each => Task.FromResult(execute(each)), behavior, isInScope, CancellationToken.None));
    }

    private async Task<T> RunAsync<T>(
        Func<CommandBehavior, Task<T>> execute, CommandBehavior behavior, bool isInScope, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        _driver.CommandText = CommandText;
        if (_connection is not WorkConnection owner)
        {
            (_driver.Connection, _driver.Transaction) = (_connection, Transaction);
            return await execute(behavior);
        }

        AtomicTransaction? atomic = owner.Atomic;
        if (ownsConnection) await owner.OpenAsync(cancellationToken);
        bool closes = ownsConnection || behavior.HasFlag(CommandBehavior.CloseConnection);
        CommandTransaction? own = null;
        DbDataReader? reader = null;
        try
        {
            InlineCheck? inline = execute is Func<CommandBehavior, Task<int>> count ? new(() => count(behavior)) : null;
            Execution call = new(_driver, Transaction, isInScope, inline, closes, ReturnsRows: typeof(T) == typeof(DbDataReader));
            own = await owner.PrepareAsync(call, cancellationToken);
            if (inline?.Changed is T changed) return changed;
            if (atomic is not null) RunFlow.Exempt();
            _batch = BatchIfNeeded();
            // The commit has to precede the close, and the session of an atomic run stays open.
            T result = await execute(closes && own is null && atomic is null
                ? behavior | CommandBehavior.CloseConnection
                : behavior & ~CommandBehavior.CloseConnection);
            reader = result as DbDataReader;
            if (reader is null && own is not null) await own.CommitAsync(cancellationToken);
            if (reader is null || (own is null && (atomic is null || !closes))) return result;
            return (T)(object)(owner.LastReader = new CommittingReader(reader, own) { OnClosed = own is null ? owner.Close : null });
        }
        catch (DbException exception) when (owner.FindRefusal(CommandText, exception, hasOwnTransaction: own is not null) is { } refusal)
        {
            throw refusal;
        }
        finally
        {
            if (_batch is not null) Move(_batch.BatchCommands[0].Parameters, Parameters);
            _batch = null;
            atomic?.Exit(_driver, reader);
            if (reader is null && own is not null) await own.DisposeAsync();
            if (reader is null && closes) await owner.CloseAsync();
        }
    }
}

/// <summary>One execution of a <see cref="WorkCommand"/>.</summary>
/// <param name="Command">The driver's command.</param>
/// <param name="Transaction">The one that the application has named.</param>
/// <param name="IsInScope">Whether the application's thread has a <c>TransactionScope</c>.</param>
/// <param name="Inline">May run the command at once; null if the caller needs its rows.</param>
/// <param name="Closes">Whether its end closes the connection.</param>
/// <param name="ReturnsRows">Whether the application gets a reader.</param>
internal readonly record struct Execution(
    DbCommand Command, DbTransaction? Transaction, bool IsInScope, InlineCheck? Inline, bool Closes, bool ReturnsRows);
