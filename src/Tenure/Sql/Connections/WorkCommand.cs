using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Tenure;

/// <summary>A command of a <see cref="WorkConnection"/>, which prepares each of its executions.</summary>
/// <param name="connection">Its connection.</param>
/// <param name="ownsConnection">Whether it opens and closes the connection for each execution, as a data source's command does.</param>
internal sealed class WorkCommand(WorkConnection connection, bool ownsConnection) : DbCommand
{
    private readonly DbCommand _driver = (connection.Atomic?.Connection ?? connection.Driver).CreateCommand();

    [AllowNull]
    public override string CommandText { get; set; } = "";

    public override int CommandTimeout { get => _driver.CommandTimeout; set => _driver.CommandTimeout = value; }

    public override CommandType CommandType { get => _driver.CommandType; set => _driver.CommandType = value; }

    public override bool DesignTimeVisible { get; set; }

    public override UpdateRowSource UpdatedRowSource { get; set; }

    /// <remarks>Dapper passes a list as an array only if it finds Npgsql's own class here.</remarks>
    protected override DbConnection? DbConnection
    {
        get => _driver.Connection;
        set => connection = value as WorkConnection ?? connection;
    }

    protected override DbParameterCollection DbParameterCollection => _driver.Parameters;

    /// <remarks>The connection knows its transaction. An interceptor gets the one that fits the driver's connection.</remarks>
    protected override DbTransaction? DbTransaction
    {
        get => connection.Atomic?.Transaction ?? CheckedTransaction.OpenOn(connection.Driver);
        set => _ = value;
    }

    public override void Cancel() => _driver.Cancel();

    /// <summary>It is only a hint, and would use the connection out of turn.</summary>
    public override void Prepare()
    {
    }

    public override int ExecuteNonQuery() => Run(_ => _driver.ExecuteNonQuery(), CommandBehavior.Default);

    public override object? ExecuteScalar() => Run(_ => _driver.ExecuteScalar(), CommandBehavior.Default);

    public override Task<int> ExecuteNonQueryAsync(CancellationToken cancellationToken) =>
        RunAsync(_ => _driver.ExecuteNonQueryAsync(cancellationToken), CommandBehavior.Default, IsInScope(), cancellationToken);

    public override Task<object?> ExecuteScalarAsync(CancellationToken cancellationToken) =>
        RunAsync(_ => _driver.ExecuteScalarAsync(cancellationToken), CommandBehavior.Default, IsInScope(), cancellationToken);

    protected override DbDataReader ExecuteDbDataReader(CommandBehavior behavior) => Run(_driver.ExecuteReader, behavior);

    protected override Task<DbDataReader> ExecuteDbDataReaderAsync(CommandBehavior behavior, CancellationToken cancellationToken) =>
        RunAsync(each => _driver.ExecuteReaderAsync(each, cancellationToken), behavior, IsInScope(), cancellationToken);

    protected override DbParameter CreateDbParameter() => _driver.CreateParameter();

    protected override void Dispose(bool disposing)
    {
        if (disposing) _driver.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>Whether the caller is in a <c>TransactionScope</c>. A scope may belong to the application's thread alone.</summary>
    private static bool IsInScope() => System.Transactions.Transaction.Current is not null;

    private T Run<T>(Func<CommandBehavior, T> execute, CommandBehavior behavior)
    {
        bool isInScope = IsInScope();
        return Synchronously.Run(() => RunAsync(each => Task.FromResult(execute(each)), behavior, isInScope, CancellationToken.None));
    }

    private async Task<T> RunAsync<T>(
        Func<CommandBehavior, Task<T>> execute, CommandBehavior behavior, bool isInScope, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        AtomicTransaction? atomic = connection.Atomic;
        if (typeof(T) == typeof(int) && connection.TryRunSavepointAsync(CommandText) is { } savepoint)
        {
            await savepoint;
            return default!;
        }

        if (ownsConnection) await connection.OpenAsync(cancellationToken);
        bool closes = ownsConnection || behavior.HasFlag(CommandBehavior.CloseConnection);
        // The session of an atomic run stays open.
        if (closes && atomic is not null) closes = connection.AppearsOpen = false;
        _driver.CommandText = CommandText;
        CommandTransaction? own = null;
        DbDataReader? reader = null;
        try
        {
            own = await connection.PrepareAsync(_driver, isInScope, closes ? connection.CloseAsync : null, cancellationToken);
            if (atomic is not null) RunFlow.Exempt();
            // The commit has to precede the close.
            T result = await execute(closes && own is null
                ? behavior | CommandBehavior.CloseConnection
                : behavior & ~CommandBehavior.CloseConnection);
            reader = result as DbDataReader;
            if (own is null) return result;
            if (reader is not null) return (T)(object)(connection.LastReader = new CommittingReader(reader, own));
            await own.CommitAsync(cancellationToken);
            return result;
        }
        finally
        {
            atomic?.Exit(_driver, reader);
            if (reader is null && own is not null) await own.DisposeAsync();
            if (reader is null && closes) await connection.CloseAsync();
        }
    }
}
