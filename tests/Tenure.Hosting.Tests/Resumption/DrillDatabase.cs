using System.Data.Common;
using MySqlConnector;
using Npgsql;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>One committed transaction of the work.</summary>
/// <param name="Number">From the counter, so it is also the order of the commits.</param>
/// <param name="Scope">That of its token.</param>
/// <param name="Token">The number of its token.</param>
/// <param name="Replica">The holder of its token.</param>
/// <param name="Once">The tick or step that may have only this entry; empty for lasting work.</param>
/// <param name="Time">The database's clock, in Unix seconds.</param>
internal sealed record Entry(long Number, string Scope, long Token, string Replica, string Once, double Time);

/// <summary>The database of one row, on a server that it shares with the others.</summary>
internal sealed class DrillDatabase(bool isPostgres, int port, string name) : IAsyncDisposable
{
    private readonly DbDataSource _source = Open(isPostgres, port, name, poolSize: 1);

    public int Port => port;

    /// <summary>The SQL for the present time, which advances during a transaction.</summary>
    private string Now => isPostgres ? "extract(epoch FROM clock_timestamp())::float8" : "CAST(unix_timestamp(sysdate(6)) AS double)";

    /// <summary>The user is no administrator, and may end only its own sessions.</summary>
    public static DbDataSource Open(bool isPostgres, int port, string name, int poolSize, bool isPausedLong = false) => isPostgres
        ? NpgsqlDataSource.Create($"Host=127.0.0.1;Port={port};Database={name};Username=app;Maximum Pool Size={poolSize}")
        : new MySqlDataSource(
            $"Server=127.0.0.1;Port={port};Database={name};User ID=app;Password=app;SSL Mode=None;Maximum Pool Size={poolSize}"
            // After a pause that outlasts the command timeout, the driver's timer would crash the process.
            + (isPausedLong ? ";Cancellation Timeout=-1" : ""));

    public async Task CreateTablesAsync(TenureTables tables)
    {
        await using DbCommand command = _source.CreateCommand($"""
            CREATE TABLE counter (id int PRIMARY KEY, number bigint);
            INSERT INTO counter VALUES (1, 0);
            CREATE TABLE entry (
                number bigint, scope text, token bigint, replica text, once text, written double precision DEFAULT ({Now}));
            {tables.Script(isPostgres ? SqlDialect.PostgreSql : SqlDialect.MySql)}
            """);
        await command.ExecuteNonQueryAsync();
    }

    public async Task<double> NowAsync()
    {
        await using DbCommand command = _source.CreateCommand($"SELECT {Now}");
        return (double)(await command.ExecuteScalarAsync())!;
    }

    /// <summary>Returns when it got the counter's lock, or infinity after the timeout.</summary>
    public async Task<double> LockCounterAsync(TimeSpan timeout)
    {
        using CancellationTokenSource deadline = new(timeout);
        await using DbCommand command = _source.CreateCommand("UPDATE counter SET number = number WHERE id = 1");
        command.CommandTimeout = 0;
        try
        {
            await command.ExecuteNonQueryAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            return double.PositiveInfinity;
        }

        return await NowAsync();
    }

    public async Task<List<Entry>> ReadAsync()
    {
        await using DbCommand command = _source.CreateCommand("SELECT * FROM entry ORDER BY number");
        await using DbDataReader row = await command.ExecuteReaderAsync();
        List<Entry> entries = [];
        while (await row.ReadAsync())
            entries.Add(new(row.GetInt64(0), row.GetString(1), row.GetInt64(2), row.GetString(3), row.GetString(4), row.GetDouble(5)));
        return entries;
    }

    public ValueTask DisposeAsync() => _source.DisposeAsync();
}
