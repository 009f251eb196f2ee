using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using Tenure.Records;

namespace Tenure.Sql;

/// <summary>A versioned record in a row of a table. Its requests wait in a <see cref="ConnectionPool"/>.</summary>
/// <param name="sender">See <see cref="Request.Sender"/>.</param>
internal sealed class SqlRecord(
    string name, RecordTable table, ReservedConnection connection, SqlElectionOptions options, ElectionContext? sender = null)
    : IVersionedObject, IQueuedStore, IListableStore, IServerProbe, IDisposable
{
    /// <summary>Enough for the record of a job. Larger contents are written alone, so that a batch fits into a packet.</summary>
    private const int MaxBatchedContent = 8 * 1024;

    private static readonly Statement Create = new("", StatementKind.Single);

    private readonly SeenTables? _seen = sender is null ? null : SeenTables.Of(sender);
    private readonly string _id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    /// <summary>The record of a lease has one for its candidate's whole life.</summary>
    public IDisposable? Reservation { get; init; }

    public string Name => $"{table.Name}/{name}";

    public bool BatchesRequests => table.HasBatches;

    private string Advice => ScriptAdvice.ForElections(
        table.Provider, schema: null, options.Table == SqlElectionOptions.DefaultTable ? null : options.Table);

    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            object? found = await SendAsync(table.Reads, new(_id), (open, rows) => RowsOf(open).Read(rows), cancellationToken);
            if (found is null && _seen?.MayBeFilling(sender!.Runtime.Time) == true) throw new IOException(SeenTables.Advice(table.Name));
            return (VersionedContent?)found;
        }
        catch (DbException exception) when (IsMissing(exception))
        {
            return options.CreateTable ? null : throw NoTable(exception);
        }
    }

    public async Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        // A counter would repeat after the row is deleted or restored.
        RecordWrite write = new(name, RandomNumberGenerator.GetHexString(32, lowercase: true), content, expected);
        try
        {
            return await WriteAsync(write, cancellationToken);
        }
        catch (DbException exception) when (IsMissing(exception))
        {
            if (!options.CreateTable) throw NoTable(exception);
            if (expected is not null) return null;
        }

        await SendAsync(Create, row: default, (open, _) => [RowsOf(open).Create()], cancellationToken);
        return await WriteAsync(write, cancellationToken);
    }

    public async Task<IReadOnlyList<string>> CheckStoreAsync(CancellationToken cancellationToken) =>
        await QueryAsync(open => RowsOf(open).Check(), cancellationToken);

    public async Task<IReadOnlyList<string?>> ListNamesAsync(string ending, CancellationToken cancellationToken)
    {
        try
        {
            return await QueryAsync(open => RowsOf(open).List(ending), cancellationToken);
        }
        catch (DbException exception) when (IsMissing(exception))
        {
            return options.CreateTable ? [] : throw NoTable(exception);
        }
    }

    public async Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken) => table.Provider.Server is { } server
        ? await QueryAsync(server.Read, cancellationToken) ?? throw new TimeRefusedException(server.ReadTime)
        : null;

    public bool IsTransient(Exception exception) => exception switch
    {
        LeaderElectionException error => error.IsTransient,
        DbException error => !table.Provider.IsPermanent(error),
        // The connection string is wrong, the data source is disposed of, or a column has another type.
        ArgumentException or ObjectDisposedException or InvalidCastException => false,
        _ => true,
    };

    public void Dispose() => Reservation?.Dispose();

    private async Task<string?> WriteAsync(RecordWrite write, CancellationToken cancellationToken)
    {
        // Without batches, a renewal must not wait for the writes of all jobs.
        bool goesFirst = table.HasBatches || Reservation is not null;
        Statement statement = write.Expected is null ? table.Inserts : goesFirst ? table.UrgentUpdates : table.Updates;
        object? result = await SendAsync(statement, new(_id, write), (open, rows) => RowsOf(open).Write(rows), cancellationToken);
        if (result == Request.Skipped) throw new IOException("Another transaction keeps the record's row locked.");
        return result != RecordRows.Overtaken
            ? (string?)result
            : throw new IOException("The write may have succeeded, but the record has changed again since.");
    }

    private async Task<T> QueryAsync<T>(Func<DbConnection, T> query, CancellationToken cancellationToken) =>
        (T)(await SendAsync(RecordRequest.Query, row: default, (open, _) => [query(open)], cancellationToken))!;

    private async Task<object?> SendAsync(
        Statement statement, RecordRow row, Func<DbConnection, RecordRow[], object?[]> execute, CancellationToken cancellationToken)
    {
        using ReservedConnection.Reservation reserved = connection.Reserve(table);
        // By the time of a failure, another request may have created the table.
        bool awaitsRestore = _seen?.WaitsFor(table.Name) == true;
        try
        {
            object? result = await reserved.Pool.RepeatWhileSkippedAsync(SendOnceAsync, options.AttemptTimeout, cancellationToken);
            if (row.Id is not null) _seen?.TryAdd(table.Name, null);
            return result;
        }
        catch (DbException exception) when (awaitsRestore && IsMissing(exception))
        {
            _seen!.OnVanished();
            throw new IOException(SeenTables.Advice(table.Name));
        }
        catch (DbException exception) when (table.Provider.Classify(exception) == SqlErrorKind.Denied)
        {
            // MySQL does not reveal whether a table exists to a user without privileges on it.
            string problem = $"The table {table.Name} does not exist, or this database user may not use it ({exception.Message})";
            throw new LeaderElectionException(OneLine.Of($"'{Name}': {problem}. {Advice}."), isTransient: false, exception);
        }

        Task<object?> SendOnceAsync()
        {
            RecordRequest request = new(statement, table, execute)
            {
                Row = row,
                Sender = sender,
                Timeout = RequestTimeout,
                CancellationToken = cancellationToken,
            };
            request.IsIsolated |= row.Write?.Content.Length > MaxBatchedContent;
            return reserved.Pool.ExecuteAsync(request);
        }
    }

    private TimeSpan RequestTimeout => sender is null ? options.AttemptTimeout : options.TimeoutsOf(sender).ForRequest;

    private RecordRows RowsOf(DbConnection open) => new(table, open, RequestTimeout);

    private bool IsMissing(DbException exception) => table.Provider.Classify(exception) == SqlErrorKind.NoTable;

    private NotSupportedException NoTable(DbException exception) => new(
        $"The table {table.Name} does not exist, and {nameof(options.CreateTable)} is false. {Advice}.", exception);
}
