using System.Data.Common;

namespace Tenure;

/// <summary>Batches of partitions on MariaDB and MySQL.</summary>
/// <remarks>InnoDB locks each row that it scans. So the statements force the order of the join, and the primary key.</remarks>
internal sealed class MySqlPartitionStatements(string table) : PartitionStatements(table)
{
    /// <summary>A limit keeps the server from merging a derived table into its query.</summary>
    private const string Materialize = "LIMIT 2147483647";

    /// <summary>MySQL refuses to lock a JSON table, and MariaDB cannot name the table to lock.</summary>
    private const string SkipLocked = "FOR UPDATE /*!80000 OF fence */ SKIP LOCKED";

    private const string MembershipKey = "CONCAT(CONVERT(@scope USING ascii) COLLATE ascii_bin, '#', wanted.scope)";

    public override string Read => $"(SELECT {Columns} FROM {Wanted} {Join})";

    public override string Create => $"INSERT IGNORE INTO {Table} {NewRows}; {MySqlFenceTable.Commit}";

    public override string Add => $"INSERT IGNORE INTO {Table} {NewRowsWithTokens}";

    /// <remarks>MariaDB's safe update mode does not accept a key that comes from a join.</remarks>
    public override string Raise => $"""
        /*M! SET STATEMENT sql_safe_updates = 0 FOR */
        UPDATE (SELECT wanted.* FROM {Wanted} {Join} WHERE {IsBehind} {Materialize} {SkipLocked}) AS wanted {Join}
        SET fence.number = wanted.number, fence.token = wanted.token WHERE {IsBehind};
        {MySqlFenceTable.Commit}
        """;

    public override string Marked => $"({MarkedScopes})";

    /// <remarks>A write would lock the rows that it reads, and so wait for a job whose row is locked.</remarks>
    public override string FindJobs => field ??= $"""
        (SELECT wanted.scope, fence.scope IS NULL OR membership.scope IS NULL
        FROM {Table} AS provisioned STRAIGHT_JOIN {Wanted}
        LEFT JOIN {Table} AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope
        LEFT JOIN {Table} AS membership FORCE INDEX (PRIMARY) ON membership.scope = {MembershipKey}
        WHERE provisioned.scope = @scope AND {IsWhole("provisioned")} AND (@trusted OR fence.number > 0)
            AND (fence.scope IS NULL OR (fence.number <= wanted.number AND {IsWhole("fence")})))
        """;

    public override string AddJobs => field ??= $"{Add}\nUNION ALL SELECT {MembershipKey}, {FenceRow.CurrentFormat}, 0, NULL FROM {Wanted}";

    /// <remarks>A session that is marked after the commit finds the new token.</remarks>
    public override string RaiseJobs => field ??= $"""
        {Raise};
        SELECT wanted.scope FROM {Wanted} {Join}
        WHERE fence.token = wanted.token AND wanted.scope NOT IN (SELECT scope FROM ({MarkedScopes} {Materialize}) AS marked)
        """;

    protected override string Wanted => $"""
        JSON_TABLE(REPLACE(@batch, '!', '"'), '$[*]' COLUMNS (
            scope varchar({FenceTable.MaxScopeLength}) CHARACTER SET ascii COLLATE ascii_bin PATH '$.scope',
            number bigint PATH '$.number', token text CHARACTER SET ascii COLLATE ascii_bin PATH '$.token')) AS wanted
        """;

    private string Join => $"STRAIGHT_JOIN {Table} AS fence FORCE INDEX (PRIMARY) ON fence.scope = wanted.scope";

    /// <remarks>An empty literal would be null in MariaDB's mode EMPTY_STRING_IS_NULL.</remarks>
    private string MarkedScopes => $"""
        SELECT DISTINCT marks.scope
        FROM (SELECT scope, {MySqlFenceTable.Mark(MySqlFenceTable.Election(Table), "SPACE(0)")} AS mark FROM {Wanted} {Materialize}) AS marks
        JOIN information_schema.processlist AS session WHERE IS_USED_LOCK(CONCAT(marks.mark, session.id)) = session.id
        """;

    /// <remarks>The drivers would escape the quotes with backslashes, which a server with NO_BACKSLASH_ESCAPES keeps.</remarks>
    public override void SetBatch(DbParameter parameter, IEnumerable<FencingToken> tokens) =>
        parameter.Value = Json(tokens).Replace('"', '!');

    /// <summary>Whether a row is neither damaged nor of a later version. The drivers would take an at sign for a parameter.</summary>
    private static string IsWhole(string row) => $"""
        {row}.format = {FenceRow.CurrentFormat} AND IF({row}.token IS NULL, {row}.number = 0,
            {row}.number > 0 AND INSTR({row}.token, CONCAT({row}.scope, '#', {row}.number, x'40')) = 1 AND RIGHT({row}.token, 1) <> x'40')
        """;
}
