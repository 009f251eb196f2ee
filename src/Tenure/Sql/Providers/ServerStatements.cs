using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>Reads the <see cref="ServerStatus"/> of a database, in the same way for an election and a fence. It needs no grant.</summary>
internal abstract class ServerStatements
{
    /// <summary>Returns the server's Unix time in milliseconds, whatever the session's time zone is.</summary>
    public abstract string ReadTime { get; }

    /// <summary>
    /// Also returns <see cref="ServerStatus.Identity"/>. A read-only replica has none, because a proxy may send any query to one.
    /// </summary>
    public virtual string ReadTimeAndIdentity => ReadTime;

    protected abstract int DefaultPort { get; }

    /// <summary>Selects the text of an <see cref="IdleSession"/>: 1 if it blocks others or else 0, and then its name.</summary>
    public virtual string? FindIdleSession(long seconds) => null;

    /// <summary>Whether a statement is not permitted or not supported, by the classes of the SQL standard.</summary>
    public virtual bool IsRefusal(DbException exception) => exception.SqlState is ['4', '2', ..] or ['0', 'A', ..];

    /// <summary>Returns null if the server refuses its time. It blocks, as all requests of an election do.</summary>
    public ServerStatus? Read(DbConnection open) => ReadAsync(open, command =>
    {
        using DbDataReader row = command.ExecuteReader();
        return Task.FromResult(row.Read() ? ToStatus(row, open.ConnectionString) : null);
    }).GetAwaiter().GetResult();

    /// <summary>Does the same on a connection of the application, which may not support blocking commands.</summary>
    public Task<ServerStatus?> ReadAsync(DbConnection open, CancellationToken cancellationToken) => ReadAsync(open, async command =>
    {
        await using DbDataReader row = await command.ExecuteReaderAsync(cancellationToken);
        return await row.ReadAsync(cancellationToken) ? ToStatus(row, open.ConnectionString) : null;
    });

    public ServerStatus ToStatus(DbDataReader row, string connectionString)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = connectionString };
        return new(
            DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(0)),
            row.FieldCount > 1 ? row.GetValue(1) as string : null,
            PlaceOf(settings),
            Find(settings, "Username", "User Name", "User ID", "UserID", "UID", "User"));
    }

    private static string? Find(DbConnectionStringBuilder settings, params string[] keys) =>
        keys.Where(settings.ContainsKey).Select(key => (string)settings[key]).FirstOrDefault();

    private async Task<ServerStatus?> ReadAsync(DbConnection open, Func<DbCommand, Task<ServerStatus?>> execute)
    {
        using DbCommand command = open.CreateCommand();
        command.CommandTimeout = (int)ClockCheck.ProbeTimeout.TotalSeconds;
        command.CommandText = ReadTimeAndIdentity;
        try
        {
            return await execute(command);
        }
        catch (DbException) when (open.State == ConnectionState.Open)
        {
            // A compatible product may lack a function, or an administrator has revoked it.
            command.CommandText = ReadTime;
        }

        try
        {
            return await execute(command);
        }
        catch (DbException exception) when (IsRefusal(exception))
        {
            return null;
        }
    }

    private string PlaceOf(DbConnectionStringBuilder settings)
    {
        string port = Find(settings, "Port") ?? $"{DefaultPort}";
        string names = Find(settings, "Host", "Server", "Data Source", "DataSource", "Address", "Addr", "Network Address") ?? "";
        IEnumerable<string> hosts = names.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries)
            .Select(host => host.Contains(':', StringComparison.Ordinal) ? host : $"{host}:{port}");

        // Without a name of its own, a database of PostgreSQL has the user's.
        string? database = Find(settings, "Database", "DB", "Initial Catalog", "Username");
        return $"{string.Join(',', hosts.Order(StringComparer.Ordinal))}/{database}";
    }
}
