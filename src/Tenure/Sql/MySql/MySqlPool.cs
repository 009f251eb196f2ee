using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Tenure;

/// <summary>
/// Recognises a pool that does not reset its sessions. A request would inherit the leader's marks there, and pass the guards. No
/// state of a session ends with a commit, so the fence adds a mark for which the guards refuse the session.
/// </summary>
internal static class MySqlPool
{
    public const string OraclesDriver = "MySql.Data.MySqlClient";

    public const string UnresetMark = "CONCAT('tenure.unreset.', CONNECTION_ID())";

    public const string Fix = "set ConnectionReset=true, or the pool passes the leader's token on to requests.";

    /// <summary>Each fenced write calls this, and usually for the same pool.</summary>
    private static Pool? _last;

    public static bool KeepsMarks(DbConnection connection)
    {
        Type driver = connection.GetType();
        string text = connection.ConnectionString;
        Pool? last = _last;
        if (last is not null && last.Driver == driver && last.ConnectionString == text) return last.KeepsMarks;
        DbConnectionStringBuilder settings = new() { ConnectionString = text };
        bool resetsByDefault = driver.Namespace != OraclesDriver;
        bool isPooled = Flag("Pooling") ?? true;
        bool resets = Flag("ConnectionReset") ?? Flag("Connection Reset") ?? resetsByDefault;
        bool keepsMarks = isPooled && !resets;
        _last = new Pool(driver, text, keepsMarks);
        return keepsMarks;

        bool? Flag(string key) => settings.TryGetValue(key, out object? value) ? $"{value}".ToUpperInvariant() is "TRUE" or "YES" : null;
    }

    /// <summary>
    /// Returns whether the connection's present session was closed in a transaction. Nothing public tells that from a return to the
    /// pool. If the driver's internals change, the result is always false.
    /// </summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A member that is trimmed counts as changed.")]
    public static Func<bool> WatchOraclesSession(DbConnection connection)
    {
        const int InTransaction = 1;
        object? session = connection.GetType().GetField("driver", BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(connection);
        return () => session?.GetType().GetProperty("IsOpen")?.GetValue(session) is false
            && session.GetType().GetMethod("HasStatus") is { } hasStatus && hasStatus.GetParameters() is [{ ParameterType: var flags }]
            && hasStatus.Invoke(session, [Enum.ToObject(flags, InTransaction)]) is true;
    }

    private sealed record Pool(Type Driver, string ConnectionString, bool KeepsMarks);
}
