namespace Tenure;

/// <summary>Batches of partitions on SQLite, where a transaction locks all rows or none.</summary>
internal sealed class SqlitePartitionStatements(string table) : PartitionStatements(table)
{
    /// <remarks>With a cross join, SQLite keeps the order of the tables, and so parses the batch only once.</remarks>
    public override string Read => $"SELECT {Columns} FROM {Wanted} CROSS JOIN {Table} AS fence ON fence.scope = wanted.scope";

    public override string Create => $"INSERT OR IGNORE INTO {Table} {NewRows}";

    public override string Add => $"INSERT OR IGNORE INTO {Table} {NewRowsWithTokens}";

    /// <remarks>The planner could run an update with a join in the wrong order. The rows exist, so this inserts none.</remarks>
    public override string Raise => $"""
        INSERT INTO {Table} AS fence (scope, format, number, token) SELECT scope, {FenceRow.CurrentFormat}, number, token FROM {Wanted}
        WHERE scope IN (SELECT scope FROM {Table})
        ON CONFLICT (scope) DO UPDATE SET number = excluded.number, token = excluded.token
        WHERE fence.number < excluded.number AND fence.format = excluded.format
        """;

    protected override string Wanted => """
        (SELECT json_extract(value, '$.scope') AS scope, json_extract(value, '$.number') AS number, json_extract(value, '$.token') AS token
        FROM json_each(@batch)) AS wanted
        """;
}
