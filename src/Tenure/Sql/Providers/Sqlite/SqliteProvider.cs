using System.Data;
using System.Data.Common;
using Tenure.Sql;

namespace Tenure;

/// <summary>SQLite. Its drivers agree only on the texts of errors, which come from SQLite itself.</summary>
internal sealed class SqliteProvider : SqlProvider
{
    public static readonly SqliteProvider Instance = new();

    public override SqlDialect Dialect => SqlDialect.Sqlite;

    public override IReadOnlyList<string> Products => ["SQLite"];

    public override IReadOnlyList<string> CommandLineNames => ["sqlite"];

    public override bool HasUsers => false;

    public override bool FunctionsCanWrite => false;

    public override bool RebuildsChangedTables => true;

    public override bool Enlists => false;

    public override (string Condition, string Name) AnyTableQuery => ("\"rootpage\" IS NOT NULL", "name");

    /// <remarks>The table stays, because a migrator that is alive would fail to release its lock without it.</remarks>
    public override string DropMigrationLock => """
        CREATE TABLE IF NOT EXISTS "__EFMigrationsLock" (
            "Id" INTEGER NOT NULL CONSTRAINT "PK___EFMigrationsLock" PRIMARY KEY, "Timestamp" TEXT NOT NULL);
        DELETE FROM "__EFMigrationsLock"
        """;

    public override SqlGuards Guards => new SqliteGuards();

    public static string SchemaOf(string table) => table.Split('.') is [var schema, _] ? schema : "main";

    public override FenceTable Fences(string name, bool isForGroup = false, bool poolKeepsMarks = false) =>
        new SqliteFenceTable(name);

    public override PartitionStatements Partitions(string fences) => new SqlitePartitionStatements(fences);

    public override PositionTables Positions(string fences) => new SqlitePositionTables(fences);

    public override RecordTable Records(string name) => new SqliteRecordTable(name);

    public override DbDataSource? ForElections(DbDataSource database) => ElectionFile.Beside(database);

    public override string? FindElectionFile(DbConnection connection) =>
        ElectionFile.PathBeside(connection.DataSource) is var path && File.Exists(path) ? path : null;

    public override string QuoteUser(string user) =>
        throw new ArgumentException($"SQLite has no users, so nothing can be granted to '{user}'.");

    public override bool MatchesConnection(string typeName) => typeName is "SqliteConnection" or "SQLiteConnection";

    public override bool IsDefaultLevel(IsolationLevel level) => true;

    public override bool MatchesEntityFramework(string providerName) =>
        providerName.Contains("SQLite", StringComparison.OrdinalIgnoreCase);

    /// <remarks>
    /// SQLite reports its locking protocol if a process was stopped in the short moment in which it changes the index
    /// of the write-ahead log.
    /// </remarks>
    public override SqlErrorKind Classify(DbException exception)
    {
        if (MentionsAny(exception, "is locked", "locking protocol")) return SqlErrorKind.Locked;
        if (MentionsAny(exception, "readonly database")) return SqlErrorKind.ReadOnly;
        if (MentionsAny(exception, "no such savepoint")) return SqlErrorKind.NotIntact;
        if (MentionsAny(exception, "no such table")) return SqlErrorKind.NoTable;
        return SqlErrorKind.Other;
    }

    /// <remarks>
    /// A connection caches the schema. If the cache lacks a table while a writer has locked the file, SQLite reports
    /// "no such table" instead of the lock. A query of the catalog waits for the lock, and reloads the cache.
    /// </remarks>
    public override string RefreshSchema(string table) => $"SELECT 1 FROM {SchemaOf(table)}.sqlite_master LIMIT 0";

    public override bool FailsInTransaction(DbException exception) =>
        MentionsAny(exception, "within a transaction", "inside a transaction");

    public override bool IsPermanent(DbException exception) =>
        Classify(exception) != SqlErrorKind.Locked
        && !MentionsAny(exception, "disk is full", "disk I/O error", "out of memory");

    public override string Literal(string text) =>
        $"'{text.Replace("%", "'||char(37)||'", StringComparison.Ordinal).Replace("@", "'||char(64)||'", StringComparison.Ordinal)}'";

    public override string DatabaseName(DbConnection connection) => connection.DataSource;

    public override string ServerOf(DbConnection connection) =>
        IsTemporary(connection) ? "" : Path.GetFullPath(connection.DataSource);

    public override bool IsReadOnly(DbConnection connection) =>
        new DbConnectionStringBuilder { ConnectionString = connection.ConnectionString }.TryGetValue("Mode", out object? mode)
        && "ReadOnly".Equals(mode as string, StringComparison.OrdinalIgnoreCase);

    public override bool IsTemporary(DbConnection connection) => connection.DataSource is "" or ":memory:";

    /// <remarks>The copy neither creates a file that was deleted, nor keeps one open.</remarks>
    public override DbConnection? Copy(DbConnection connection)
    {
        if (IsTemporary(connection)) return null;
        DbConnection? copy = DbProviderFactories.GetFactory(connection)?.CreateConnection();
        copy?.ConnectionString = $"{connection.ConnectionString};Mode=ReadWrite;Pooling=false";
        return copy;
    }

    public override bool TryCheckCommits(DbConnection connection, Func<bool> mayCommit) =>
        SqliteSession.TryCheckCommits(connection, mayCommit);

    /// <remarks>Only a write-ahead log admits readers during a commit, and none that shares the writer's cache.</remarks>
    public override DbConnection? CopyBesideCommit(DbConnection connection)
    {
        DbConnection? copy = File.Exists($"{connection.DataSource}-wal") ? Copy(connection) : null;
        copy?.ConnectionString += ";Cache=Private";
        return copy;
    }

    private static bool MentionsAny(DbException exception, params string[] texts) =>
        texts.Any(text => exception.Message.Contains(text, StringComparison.Ordinal));
}
