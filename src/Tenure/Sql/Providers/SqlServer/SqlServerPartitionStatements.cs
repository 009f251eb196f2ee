using System.Data;
using System.Data.Common;
using System.Globalization;

namespace Tenure;

/// <summary>Batches of partitions on SQL Server. They are not tested against a real server.</summary>
internal sealed class SqlServerPartitionStatements(SqlServerFenceTable table) : PartitionStatements(table.Name)
{
    private static readonly string IsWanted = $"fence.id = {SqlServerFenceTable.Key("wanted.scope")}";

    public override string Read => $"""
        SET IMPLICIT_TRANSACTIONS OFF;
        SELECT {Columns} FROM {Wanted} INNER LOOP JOIN {Table} AS fence WITH (READCOMMITTEDLOCK) ON {IsWanted}
        """;

    public override string List => $"""
        SET IMPLICIT_TRANSACTIONS OFF;
        SELECT {Columns} FROM {Table} AS fence WITH (READCOMMITTEDLOCK) WHERE LEFT(scope, LEN(@scope)) = @scope
        """;

    public override string ReadHighest => $"""
        SET IMPLICIT_TRANSACTIONS OFF;
        SELECT TOP (1) {Columns} FROM {Table} AS fence WITH (READCOMMITTEDLOCK) WHERE LEFT(scope, LEN(@scope)) = @scope ORDER BY number DESC
        """;

    public override string Create => $"""
        {SqlServer.Autocommit} SET LOCK_TIMEOUT {FenceTable.WaitTimeout};
        INSERT INTO {Table} (id, scope, format, number)
        SELECT {SqlServerFenceTable.Key("wanted.scope")}, wanted.scope, {FenceRow.CurrentFormat}, 0 FROM {Wanted}
        WHERE NOT EXISTS (SELECT 1 FROM {Table} AS fence WITH (UPDLOCK, HOLDLOCK) WHERE {IsWanted})
        """;

    /// <remarks>
    /// An update lock is compatible with the shared locks of open transactions, so it would skip none of their rows. At READ
    /// COMMITTED, READPAST may need the hint READCOMMITTEDLOCK, which the documentation does not allow beside ROWLOCK.
    /// </remarks>
    public override string Raise => $"""
        {SqlServer.Autocommit} SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET LOCK_TIMEOUT {FenceTable.WaitTimeout};
        UPDATE fence SET number = wanted.number, token = wanted.token
        FROM {Wanted} INNER LOOP JOIN {Table} AS fence WITH (XLOCK, ROWLOCK, READPAST) ON {IsWanted} WHERE {IsBehind}
        """;

    public override string Marked => SqlServerFenceTable.List($"""
        SELECT DISTINCT wanted.scope {SqlServerFenceTable.Collation} FROM {Wanted} JOIN sys.dm_tran_locks AS marks
            ON marks.resource_type = 'APPLICATION' AND marks.resource_database_id = DB_ID()
            AND CHARINDEX({table.PrefixOf("wanted.scope")}, marks.resource_description {SqlServerFenceTable.Collation}) > 0
        """);

    /// <remarks>The scope is UTF-16, as a parameter is, so that both have the same mark.</remarks>
    protected override string Wanted => $"""
        (SELECT item.value('@scope', 'nvarchar({FenceTable.MaxScopeLength})') AS scope, item.value('@number', 'bigint') AS number,
            item.value('@token', 'varchar(max)') AS token FROM @batch.nodes('/batch/row') AS items (item)) AS wanted
        """;

    /// <remarks>The batch is XML, because OPENJSON needs compatibility level 130.</remarks>
    public override void SetBatch(DbParameter parameter, IEnumerable<FencingToken> tokens)
    {
        IEnumerable<string> rows = tokens.Select(token => string.Create(
            CultureInfo.InvariantCulture,
            $"""<row scope="{Uri.EscapeDataString(token.Scope)}" number="{token.Number}" token="{token}"/>"""));
        parameter.DbType = DbType.Xml;
        parameter.Value = $"<batch>{string.Concat(rows)}</batch>";
    }
}
