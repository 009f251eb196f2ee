using System.Data.Common;
using MySqlConnector;
using Npgsql;

namespace Tenure.Peers.Jobs;

/// <summary>Where in a run a fault occurs.</summary>
internal enum FaultPoint
{
    BeforeTransaction,
    InTransaction,
    AfterCommit,
}

/// <summary>
/// The job of all libraries, except in a burst. It stores its start, and inserts two rows as its effect. If a fault is
/// planned for its tick, the first run of that tick sends the signal to its own process, so no fault misses its run.
/// </summary>
internal sealed class MeasuredJob(string connectionString, bool isMySql)
{
    public const string Tables = """
        CREATE TABLE starts (tick timestamptz, started timestamptz, process int);
        CREATE TABLE faults (tick timestamptz PRIMARY KEY, kind int, point int, occurred timestamptz, process int);
        CREATE TABLE effects (id bigserial PRIMARY KEY, tick timestamptz, job text, half int, written timestamptz DEFAULT clock_timestamp())
        """;

    public const string MySqlTables = """
        CREATE TABLE starts (tick datetime(6), started datetime(6), process int);
        CREATE TABLE faults (tick datetime(6) PRIMARY KEY, kind int, point int, occurred datetime(6), process int);
        CREATE TABLE effects (id serial PRIMARY KEY, tick datetime(6), job varchar(100), half int, written datetime(6) DEFAULT now(6))
        """;

    private const string Start = """
        WITH started AS (INSERT INTO starts VALUES ($1, $2, $3))
        UPDATE faults SET occurred = clock_timestamp(), process = $3 WHERE tick = $1 AND occurred IS NULL RETURNING kind, point
        """;

    private const string MySqlStart = """
        INSERT INTO starts VALUES ($1, $2, $3);
        UPDATE faults SET occurred = now(6), process = $3 WHERE tick = $1 AND occurred IS NULL;
        SELECT kind, point FROM faults WHERE tick = $1 AND ROW_COUNT() > 0
        """;

    public DbDataSource Database { get; } = isMySql ? new MySqlDataSource(connectionString) : NpgsqlDataSource.Create(connectionString);

    /// <param name="job">The job's name.</param>
    /// <param name="tick">The planned instant.</param>
    /// <param name="transact">Calls its argument in a transaction, and commits.</param>
    public async Task RunAsync(string job, DateTimeOffset tick, Func<Func<DbConnection, DbTransaction?, Task>, Task> transact)
    {
        (Signal Signal, FaultPoint Point)? fault = await StartAsync(tick, DateTimeOffset.UtcNow);
        await ReachAsync(FaultPoint.BeforeTransaction);
        await transact(async (connection, transaction) =>
        {
            await InsertAsync(connection, transaction, half: 1);
            await ReachAsync(FaultPoint.InTransaction);
            await InsertAsync(connection, transaction, half: 2);
        });
        await ReachAsync(FaultPoint.AfterCommit);

        async Task InsertAsync(DbConnection connection, DbTransaction? transaction, int half)
        {
            const string Text = "INSERT INTO effects (tick, job, half) VALUES ($1, $2, $3)";
            await using DbCommand insert = connection.CreateCommand().With(Text, tick.ToUniversalTime(), job, half);
            insert.Transaction = transaction;
            await insert.ExecuteNonQueryAsync();
        }

        async Task ReachAsync(FaultPoint point)
        {
            if (fault is not { } planned || planned.Point != point) return;
            fault = null;
            Console.WriteLine(planned.Signal);

            // The benchmark begins a deployment with this replica, and the run lasts until the stop has arrived.
            if (planned.Signal == Signal.Terminate) await Task.Delay(TimeSpan.FromSeconds(1));
            else Processes.Raise(planned.Signal);
        }
    }

    public Task RunUnfencedAsync(string job, DateTimeOffset tick) => RunAsync(job, tick, async write =>
    {
        await using DbConnection connection = await Database.OpenConnectionAsync();
        await using DbTransaction transaction = await connection.BeginTransactionAsync();
        await write(connection, transaction);
        await transaction.CommitAsync();
    });

    private async Task<(Signal, FaultPoint)?> StartAsync(DateTimeOffset tick, DateTimeOffset now)
    {
        string text = isMySql ? MySqlStart : Start;
        await using DbCommand start = Database.CreateCommand().With(text, tick.ToUniversalTime(), now, Environment.ProcessId);
        await using DbDataReader fault = await start.ExecuteReaderAsync();
        return await fault.ReadAsync() ? ((Signal)fault.GetInt32(0), (FaultPoint)fault.GetInt32(1)) : null;
    }
}
