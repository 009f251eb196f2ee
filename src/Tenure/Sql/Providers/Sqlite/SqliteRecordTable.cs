using System.Data.Common;
using Tenure.Local;

namespace Tenure.Sql;

/// <summary>The table of records on SQLite.</summary>
internal sealed class SqliteRecordTable(string name) : RecordTable(SqliteProvider.Instance, name)
{
    public override string Create => $"""
        CREATE TABLE IF NOT EXISTS {Name} (
            id TEXT PRIMARY KEY, name TEXT NOT NULL, version TEXT NOT NULL, content BLOB NOT NULL
        )
        """;

    public override string Insert(int count) =>
        $"INSERT OR IGNORE INTO {Name} (id, name, version, content) VALUES (@id, @name, @version, @content)";

    /// <remarks>A file does not move to another server.</remarks>
    public override TimeSpan? ReplacementInterval(DbConnection connection) => null;

    public override List<string> Check(Func<string, DbCommand> command)
    {
        string schema = SqliteProvider.SchemaOf(Name);
        string file = Scalar($"SELECT file FROM pragma_database_list WHERE name = '{schema}' COLLATE NOCASE");
        if (!File.Exists(file))
        {
            throw new NotSupportedException(
                "The SQLite database is in memory or temporary, so each process would elect itself. "
                + "Set Data Source to a file, or call UseInMemory in a test.");
        }

        List<string> warnings = [];
        if (MachineDisk.SharedKind(Path.GetDirectoryName(file)!) is { } fileSystem)
        {
            warnings.Add(
                $"The SQLite database is on a file system of the type {fileSystem}, whose locks may not work between "
                + "machines. Run all candidates on one machine.");
        }

        if (Scalar($"PRAGMA {schema}.synchronous") is "0" or "1")
        {
            warnings.Add(
                "PRAGMA synchronous is below FULL, so a power failure can lose commits, and a token can repeat if the "
                + "clock is also set back. Set it to FULL.");
        }

        return warnings;

        string Scalar(string statement)
        {
            using DbCommand query = command(statement);
            return $"{query.ExecuteScalar()}";
        }
    }
}
