using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Tenure;

/// <summary>
/// Recognises a pool that does not reset its sessions. A request would inherit the leader's marks there, and pass the guards.
/// Where <see cref="MySqlSession"/> may be unable to prevent that, the fence adds a mark for which the guards refuse the session.
/// </summary>
internal static class MySqlPool
{
    public const string Connector = "MySqlConnector";

    public const string OraclesDriver = "MySql.Data.MySqlClient";

    public const string UnresetMark = "CONCAT('tenure.unreset.', CONNECTION_ID())";

    public const string Fix = "set ConnectionReset=true, or the pool passes the leader's token on to requests.";

    private const int MaxWrappers = 4;

    /// <summary>Each fenced write calls this, and usually for the same pool.</summary>
    private static Pool? _last;

    public static bool KeepsMarks(DbConnection connection)
    {
        Type driver = (Unwrap(connection) ?? connection).GetType();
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

    /// <summary>Returns the driver's own connection, which a profiler may have wrapped; null for an unknown driver.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the field's metadata, the driver counts as unknown.")]
    public static DbConnection? Unwrap(DbConnection connection, int wrappers = MaxWrappers)
    {
        if (connection.GetType().Namespace is Connector or OraclesDriver) return connection;
        for (Type? type = connection.GetType(); type is not null && wrappers > 0; type = type.BaseType)
        {
            foreach (FieldInfo field in type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            {
                if (field.GetValue(connection) is DbConnection inner && Unwrap(inner, wrappers - 1) is { } driver) return driver;
            }
        }

        return null;
    }

    private sealed record Pool(Type Driver, string ConnectionString, bool KeepsMarks);
}
