using System.Data.Common;
using System.Reflection;

namespace Tenure;

/// <summary>
/// A pooler such as PgBouncer gives each transaction another session, so a mark of a session cannot show the next leader which
/// one to end. A read-only transaction is the only state that stays with the client.
/// </summary>
internal static class PostgresPooler
{
    private const string ReadProcess = "SELECT pg_backend_pid()";
    private const int Rounds = 5;

    private static readonly PropertyInfo? ProcessId = Type.GetType("Npgsql.NpgsqlConnection, Npgsql")?.GetProperty("ProcessID");

    /// <summary>Npgsql's multiplexing is a pooler in the client. It allows no BEGIN in a command, and no blocking call.</summary>
    public static bool IsMultiplexed(DbConnection connection) =>
        new DbConnectionStringBuilder { ConnectionString = connection.ConnectionString }.TryGetValue("Multiplexing", out object? value)
        && bool.TryParse($"{value}", out bool isOn) && isOn;

    /// <summary>
    /// Whether a pooler may serve the connection. A pooler greets its clients with a session number of its own. If a wrapper hides that
    /// number, there may be one.
    /// </summary>
    public static bool MayServe(FenceRow row)
    {
        if (ProcessId?.DeclaringType != row.Connection.GetType()) return true;
        using DbCommand command = row.Command(ReadProcess);
        return !Equals(command.ExecuteScalar(), ProcessId.GetValue(row.Connection));
    }

    /// <summary>
    /// Whether an open connection has its session to itself. A pooler in session mode uses a separate process for each of two
    /// connections, and any other lets them share one or alternate. Each is asked twice in a row, because a pooler chooses either the
    /// session that was used last or the one that was idle for longest.
    /// </summary>
    public static async Task<bool> KeepsSessionAsync<T>(
        T connection, Func<CancellationToken, ValueTask<T>> openAnother, CancellationToken cancellationToken)
        where T : DbConnection
    {
        int own = await ProcessOfAsync(connection);
        if (ProcessId?.DeclaringType == connection.GetType() && own.Equals(ProcessId.GetValue(connection))) return true;

        await using T other = await openAnother(cancellationToken);
        int others = await ProcessOfAsync(other);
        for (int question = 0; question < 4 * Rounds; question++)
        {
            bool isOwn = question % 4 < 2;
            if (own == others || await ProcessOfAsync(isOwn ? connection : other) != (isOwn ? own : others)) return false;
        }

        return true;

        async Task<int> ProcessOfAsync(T open) => (int)(await open.ReadValueAsync(ReadProcess, transaction: null, cancellationToken))!;
    }
}
