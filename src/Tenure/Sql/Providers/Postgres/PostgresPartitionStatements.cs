namespace Tenure;

/// <summary>Batches of partitions on PostgreSQL.</summary>
/// <remarks>
/// The table grows much faster than its statistics, and a prepared statement keeps its plan. A plan for a small table compares
/// each of its rows with each of the batch, which takes seconds. So no statement has a plain join, or may scan the table.
/// </remarks>
internal sealed class PostgresPartitionStatements(string table) : PartitionStatements(table)
{
    private const string UseIndex = "set_config('enable_seqscan', 'off', true)";

    private const string IsMarked =
        $"{PostgresFenceTable.SessionKey}::oid IN (SELECT classid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2)";

    /// <remarks>The setting lasts until the end of the command, whose statements share one implicit transaction.</remarks>
    public override string Read => $"""
        SELECT 1 WHERE {UseIndex} IS NULL;
        SELECT {Columns} FROM {Wanted}, LATERAL (SELECT * FROM {Table} WHERE scope = wanted.scope OFFSET 0) AS fence
        """;

    public override string Create => $"""
        SELECT {PostgresFenceTable.RaiseSettings};
        INSERT INTO {Table} {NewRows} ON CONFLICT (scope) DO NOTHING;
        COMMIT
        """;

    public override string Add => $"INSERT INTO {Table} {NewRowsWithTokens} ON CONFLICT (scope) DO NOTHING";

    /// <remarks>
    /// The rows are locked, so it inserts none. It takes no advisory locks: a few batches at once would fill the server's
    /// lock table.
    /// </remarks>
    public override string Raise => $"""
        SELECT {PostgresFenceTable.RaiseSettings}, {UseIndex};
        INSERT INTO {Table} (scope, format, number, token)
        SELECT wanted.scope, free.format, wanted.number, wanted.token FROM {Wanted}, LATERAL (
            SELECT format FROM {Table} AS fence WHERE scope = wanted.scope AND {IsBehind} FOR NO KEY UPDATE SKIP LOCKED) AS free
        ON CONFLICT (scope) DO UPDATE SET number = excluded.number, token = excluded.token;
        COMMIT
        """;

    public override string Marked => $"""
        SELECT fence.scope FROM (SELECT scope, CAST(CAST('{Table}' AS regclass) AS oid) AS tableoid FROM {Wanted}) AS fence
        WHERE {IsMarked}
        """;

    /// <remarks>
    /// Both statements share one implicit transaction. The CASE makes the second lock all its rows before it reads the marks. A
    /// session that is marked later waits for that lock, and then finds the new token.
    /// </remarks>
    public override string RaiseJobs => field ??= $"""
        SELECT {PostgresFenceTable.RaiseSettings}, {UseIndex};
        WITH provisioned AS MATERIALIZED (
            SELECT FROM {Table} AS fence WHERE scope = @scope AND {PostgresFenceTable.IsWhole}
        ), raised AS (
            INSERT INTO {Table} AS fence (scope, format, number, token)
            SELECT scope, {FenceRow.CurrentFormat}, number, token FROM provisioned, {Wanted} WHERE coalesce(
                (SELECT @trusted OR number > 0 FROM {Table} WHERE scope = wanted.scope FOR NO KEY UPDATE SKIP LOCKED),
                (SELECT false FROM {Table} WHERE scope = wanted.scope), @trusted)
            ON CONFLICT (scope) DO UPDATE SET number = excluded.number, token = excluded.token
            WHERE (fence.number < excluded.number OR fence.token = excluded.token) AND {PostgresFenceTable.IsWhole}
            RETURNING scope, tableoid
        ), members AS (
            INSERT INTO {Table} (scope, format, number) SELECT @scope || '#' || scope, {FenceRow.CurrentFormat}, 0 FROM raised
            WHERE (SELECT true FROM {Table} WHERE scope = @scope || '#' || raised.scope) IS NULL ON CONFLICT (scope) DO NOTHING
        )
        SELECT scope FROM raised AS fence WHERE CASE WHEN (SELECT count(*) FROM raised) > 0 THEN NOT {IsMarked} END
        """;

    protected override string Wanted => "json_to_recordset(CAST(@batch AS json)) AS wanted (scope text, number bigint, token text)";
}
