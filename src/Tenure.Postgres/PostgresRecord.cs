using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Tenure.Records;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>A record in one row. The first write creates the table, so elections alone do not need it.</summary>
internal sealed class PostgresRecord(ElectionClient client, PostgresOptions options, string election, string key)
    : IPollingRecord, IListableRecord
{
    private static readonly Statement FindTable =
        new("SELECT to_regclass($1) IS NOT NULL", StatementKind.Single) { SharesResult = true };

    /// <summary>The election logs which table it uses.</summary>
    private readonly TableLocator _locator = new(election, client, NullLogger.Instance);

    private volatile bool _wasMissing;
    private volatile bool _wasLarge;

    public string Name => $"the PostgreSQL record {election}/{key}";

    public TimeSpan PollInterval => options.PollInterval;

    /// <summary>Most leaders never find a group's record. Its version shows that too, and is read in batches.</summary>
    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
    {
        if (_wasMissing && await ReadAsync(table => table.ReadVersion, cancellationToken) is null) return null;
        bool readsAll = _wasLarge;
        VersionedContent? found = await ReadAsync(table => readsAll ? table.Read : table.ReadSmall, cancellationToken);
        if (!readsAll && IsLarge(found)) found = await ReadAsync(table => table.Read, cancellationToken);
        _wasLarge = IsLarge(found);
        _wasMissing = found is null;
        return found;
    }

    public async Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        if (RecordVersion.Parse(expected) is null) return null;
        _wasMissing = false;
        string text = Convert.ToBase64String(content.Span);
        RecordTable table = await LocateAsync(cancellationToken);
        try
        {
            return await AttemptAsync();
        }
        catch (LeaderElectionException exception) when (client.IsCreatedOnDemand(exception))
        {
            if (expected is not null) return null;
            await client.CreateAsync(table, cancellationToken);
            return await AttemptAsync();
        }

        async Task<string?> AttemptAsync() => (string?)await client.ExecuteWhenFreeAsync(table, CreateRequest, cancellationToken);

        Request CreateRequest()
        {
            Statement update = client.BatchesWrites ? table.UpdateMany : table.Update;
            string[] values = [election, key, text, ChannelIn(table)];
            Request write = expected is null
                ? client.NewRequest(table.Insert, values, VersionOf, cancellationToken)
                : client.NewRequest(update, [.. values, expected], VersionOf, cancellationToken);
            write.IsIsolated |= content.Length > RecordTable.MaxSmallContent;
            return write;
        }
    }

    public async Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        using Subscription notifications = client.Subscribe(ChannelIn(await LocateAsync(cancellationToken)));
        do
        {
            // The first notification says that listening has begun.
            await notifications.ReceiveAsync(client.UntilPoll(PollInterval), cancellationToken);
        }
        while ((await ReadAsync(table => table.ReadVersion, cancellationToken))?.Version == version);
    }

    public async Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken) =>
        await QueryAsync(table => table.List, [key], row => row.GetFieldValue<string[]>(0), cancellationToken) ?? [];

    private static bool IsLarge(VersionedContent? found) => found?.Content.Length > RecordTable.MaxSmallContent;

    private static object VersionOf(NpgsqlDataReader row) => row.IsDBNull(1) ? Request.Skipped : RecordVersion.Of(row.GetInt64(1));

    private static VersionedContent ContentOf(NpgsqlDataReader row) => new(row.GetFieldValue<byte[]>(2), RecordVersion.Of(row.GetInt64(1)));

    private async Task<VersionedContent?> ReadAsync(Func<RecordTable, Statement> read, CancellationToken cancellationToken) =>
        await QueryAsync(read, [election, key], ContentOf, cancellationToken) is { Version: not "0" } found ? found : null;

    /// <summary>Returns null if the table does not exist yet.</summary>
    private async Task<T?> QueryAsync<T>(
        Func<RecordTable, Statement> read, string[] values, Func<NpgsqlDataReader, T> parse, CancellationToken cancellationToken)
        where T : class
    {
        RecordTable table = await LocateAsync(cancellationToken);
        // Each leader looks for a group's record. A missing table must not fill the server's log with errors.
        if (!client.HasSeen(table))
        {
            Request find = client.NewRequest(FindTable, [table.QuotedName], row => row.GetBoolean(0), cancellationToken);
            if (await client.ExecuteAsync(table, find) is false) return options.CreateTable ? null : throw Missing(table);
        }

        Request request = client.NewRequest(read(table), values, parse, cancellationToken);
        try
        {
            return (T?)await client.ExecuteAsync(table, request);
        }
        catch (LeaderElectionException exception) when (client.IsCreatedOnDemand(exception))
        {
            return null;
        }
    }

    private LeaderElectionException Missing(RecordTable table)
    {
        PostgresException cause = new($"relation {table.QuotedName} does not exist", "ERROR", "ERROR", PostgresErrorCodes.UndefinedTable);
        return new(client.Errors(table).Of(cause).Message, isTransient: false, cause) { LacksRecords = true };
    }

    /// <summary>A name has no line feed, so each pair has its own channel.</summary>
    private string ChannelIn(RecordTable table) => table.Channel($"{election}\n{key}");

    private async Task<RecordTable> LocateAsync(CancellationToken cancellationToken)
    {
        RecordTable table = (await _locator.LocateAsync(cancellationToken)).Records;
        return PostgresName.IsValid(table.Name) ? table : throw new LeaderElectionException(
            $"{Name}: the name of the table {table.QuotedName} has more than {PostgresName.MaxBytes} bytes; "
            + $"records need a shorter {nameof(PostgresOptions.Table)}",
            isTransient: false);
    }
}
