using System.Data.Common;

namespace Tenure.Sql;

/// <summary>
/// The file for the elections of a SQLite database: <c>shop.tenure.db</c> beside <c>shop.db</c>. In the database itself, a long
/// transaction of a job would block the renewals of its own lease.
/// </summary>
internal sealed class ElectionFile(DbDataSource database, string connectionString) : DbDataSource
{
    public override string ConnectionString => connectionString;

    /// <summary>Returns null for a database without a file. It opens nothing, because that would create the application's file.</summary>
    public static ElectionFile? Beside(DbDataSource database)
    {
        using DbConnection connection = database.CreateConnection();
        DbConnectionStringBuilder settings = new() { ConnectionString = connection.ConnectionString };
        string path = $"{Take("Data Source") ?? Take("DataSource") ?? Take("Filename")}";
        bool isInMemory = "Memory".Equals(Take("Mode"), StringComparison.OrdinalIgnoreCase);
        if (path.StartsWith("file:", StringComparison.OrdinalIgnoreCase))
        {
            isInMemory |= path.Contains("mode=memory", StringComparison.Ordinal) || path.Contains("vfs=memdb", StringComparison.Ordinal);
            path = path.Split('?')[0];
        }

        if (isInMemory || path is "" or "file:" or ":memory:" or "file::memory:") return null;
        if (!path.StartsWith("file:", StringComparison.OrdinalIgnoreCase) && !path.StartsWith('|')
            && Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder && !Directory.Exists(folder))
        {
            throw new UnknownClientException(
                $"The folder '{folder}' of the SQLite database does not exist, so create it before the host starts.");
        }

        // Replicas that reach one database through different links need the same elections.
        if (File.Exists(path)) path = File.ResolveLinkTarget(Path.GetFullPath(path), returnFinalTarget: true)?.FullName ?? path;
        settings.Remove("Cache");
        settings["Data Source"] = PathBeside(path);
        return new(database, settings.ConnectionString);

        string? Take(string key) => settings.TryGetValue(key, out object? value) && settings.Remove(key) ? $"{value}" : null;
    }

    public static string PathBeside(string database) => Path.ChangeExtension(database, $".tenure{Path.GetExtension(database)}");

    protected override DbConnection CreateDbConnection()
    {
        // A data source may have configured its own connection, or may not allow it another string.
        using DbConnection original = database.CreateConnection();
        DbConnection connection = DbProviderFactories.GetFactory(original)!.CreateConnection()!;
        connection.ConnectionString = connectionString;
        return connection;
    }
}
