using System.Data.Common;
using System.Reflection;

namespace Tenure;

/// <summary>
/// A pooler such as PgBouncer gives each transaction another session, so a mark of a session cannot show the next leader which
/// one to end. A read-only transaction is the only state that stays with the client.
/// </summary>
internal static class PostgresPooler
{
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
        using DbCommand command = row.Command("SELECT pg_backend_pid()");
        return !Equals(command.ExecuteScalar(), ProcessId.GetValue(row.Connection));
    }
}
