using System.Data.Common;
using MySqlConnector;
using Npgsql;

namespace Tenure.Peers.Jobs;

/// <summary>The database server of a comparison. MariaDB and MySQL serve only bursts and effects.</summary>
/// <param name="Direct">The connection string of the benchmark's own queries.</param>
/// <param name="ForReplicas">It may lead to a pooler.</param>
/// <param name="ProcessId">The server's first process.</param>
internal sealed record JobServer(string Direct, string ForReplicas, int ProcessId, bool IsMySql)
{
    public const string OwnStatements = """
        pg_stat_statements JOIN pg_database ON oid = dbid WHERE datname = current_database() AND query NOT LIKE '%pg_stat%'
        """;

    private const int MillisecondsPerClockTick = 10;

    /// <summary>The schema of the table <c>global_status</c> on MariaDB or MySQL.</summary>
    public string? StatusSchema { get; init; }

    /// <summary>Selects the numbers of statements and of writing transactions so far.</summary>
    public string Counters => IsMySql
        ? $"""
            SELECT variable_value + 0, count FROM {StatusSchema}.global_status, information_schema.innodb_metrics
            WHERE variable_name = 'QUESTIONS' AND name = 'trx_rw_commits'
            """
        : $"SELECT sum(calls), txid_snapshot_xmax(txid_current_snapshot()) FROM {OwnStatements}";

    /// <summary>The CPU time of the server, with that of its present and former sessions.</summary>
    public TimeSpan ProcessorTime => TimeSpan.FromMilliseconds(
        MillisecondsPerClockTick * Directory.GetDirectories("/proc").Where(path => char.IsDigit(path[^1])).Sum(ClockTicksOf));

    /// <summary>Converts an instant to seconds since 1970.</summary>
    public string Seconds(string instant) => IsMySql ? $"UNIX_TIMESTAMP({instant})" : $"extract(epoch FROM {instant})";

    /// <summary>A pool's connections would be counted as the scheduler's.</summary>
    public DbConnection CreateConnection(string database)
    {
        string text = $"{Direct};Database={database};Pooling=false;Application Name=benchmark";
        return IsMySql ? new MySqlConnection(text) : new NpgsqlConnection(text);
    }

    private long ClockTicksOf(string process)
    {
        try
        {
            string[] fields = File.ReadAllText($"{process}/stat").Split(") ")[^1].Split(' ');
            bool isOfServer = Path.GetFileName(process) == $"{ProcessId}" || fields[1] == $"{ProcessId}";
            return isOfServer ? fields[11..15].Sum(long.Parse) : 0;
        }
        catch (IOException)
        {
            // The process has just ended.
            return 0;
        }
    }
}
