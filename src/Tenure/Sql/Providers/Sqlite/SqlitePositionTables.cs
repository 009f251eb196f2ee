namespace Tenure;

/// <summary>The positions and logs on SQLite.</summary>
internal sealed class SqlitePositionTables(string fences) : PositionTables(fences)
{
    public override string Create => $"""
        CREATE TABLE IF NOT EXISTS {PositionName} (scope TEXT, kind TEXT, number INTEGER NOT NULL, PRIMARY KEY (scope, kind));
        CREATE TABLE IF NOT EXISTS {LogName} (scope TEXT, number INTEGER, content BLOB NOT NULL, PRIMARY KEY (scope, number))
        """;

    public override string Advance => Upsert;

    public override string Append => $"SAVEPOINT {Savepoint};\n{Advance};\n{InsertEntry};\nRELEASE {Savepoint};\n{Read}";

    public override string UndoAppend => $"ROLLBACK TO {Savepoint}; RELEASE {Savepoint}";

    protected override string Now => "CAST(strftime('%s', 'now') AS INTEGER)";
}
