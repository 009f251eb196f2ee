namespace Tenure;

/// <summary>The positions and logs on SQL Server. They are not tested against a real server.</summary>
internal sealed class SqlServerPositionTables(string fences) : PositionTables(fences)
{
    private static readonly string Id = SqlServerFenceTable.Key("@scope");

    private static readonly string PositionColumns = $"""
        id binary(32), kind nvarchar(16), scope varchar({FenceTable.MaxScopeLength}) {SqlServerFenceTable.Collation} NOT NULL,
            number bigint NOT NULL, PRIMARY KEY (id, kind)
        """;

    public override string Create => $"""
        {SqlServer.CreateIfMissing(PositionName, PositionColumns)};
        {SqlServer.CreateIfMissing(LogName, "id binary(32), number bigint, content varbinary(max) NOT NULL, PRIMARY KEY (id, number)")}
        """;

    public override string Advance => AdvanceRow("@position", "@kind", "@first", "@step");

    public override string LockClaim => field ??= string.Join(";\n", ClaimRows.Select((row, index) => $"""
        {AdvanceRow($"@position{index}", row.Kind, row.Number, step: "0")};
        {ReadClaimRow(row.Kind)}
        """));

    /// <remarks>The setting lets each error and each timeout of this batch roll the transaction back.</remarks>
    public override string Append => $"""
        SET XACT_ABORT ON;
        IF @@TRANCOUNT = 0 THROW 50000, 'The fenced transaction has ended.', 1;
        {base.Append}
        """;

    /// <remarks>A pooled session may have kept the level READ UNCOMMITTED.</remarks>
    public override string ReadEntries =>
        $"SELECT TOP (@count) number, content FROM {LogName} WITH (READCOMMITTED) WHERE {IsElection} AND number > @after ORDER BY number";

    /// <inheritdoc cref="ReadEntries"/>
    public override string ReadAllAsWriter => $"SELECT kind, number FROM {PositionName} WITH (READCOMMITTED) WHERE {IsElection}";

    /// <remarks>Without READ_COMMITTED_SNAPSHOT, it waits for a running tick. A row that it skipped would look like a restore.</remarks>
    public override string ReadLatest => $"{ReadAllAsWriter} AND kind IN ('{TickKind}', '{TransactionKind}')";

    public override string? BeginEffect => null;

    public override string? EndEffect(string session) => null;

    public override string CurrentUser => "SELECT QUOTENAME(USER_NAME())";

    protected override string Now => "DATEDIFF_BIG(second, '19700101', SYSUTCDATETIME())";

    protected override string IsElection => $"id = {Id}";

    protected override string InsertEntry =>
        $"INSERT INTO {LogName} (id, number, content) SELECT id, number, @content FROM {PositionName} WHERE {IsPosition}";

    public override string Put(IEnumerable<(string Kind, string Number)> rows) =>
        string.Join(";\n", rows.Select(row => SetOrInsert(row.Kind, row.Number, first: row.Number)));

    /// <remarks>
    /// A range lock for a missing row would cover the next key, which is another job's, until the commit. The hint prevents
    /// one also at <c>Serializable</c>, and an application lock orders the first two transactions instead. If that lock is not
    /// granted, the primary key still refuses a second row.
    /// </remarks>
    private string AdvanceRow(string variable, string kind, string first, string step) => $"""
        DECLARE {variable} nvarchar(255) = CONCAT({kind}, '.', OBJECT_ID('{PositionName}'), '.', CONVERT(char(64), {Id}, 2));
        EXEC sys.sp_getapplock {variable}, 'Exclusive', 'Transaction';
        {SetOrInsert(kind, $"number + {step}", first)}
        """;

    private string SetOrInsert(string kind, string number, string first) => $"""
        UPDATE {PositionName} WITH (REPEATABLEREAD, ROWLOCK) SET number = {number} WHERE {IsElection} AND kind = {kind};
        IF @@ROWCOUNT = 0 INSERT INTO {PositionName} (id, kind, scope, number) VALUES ({Id}, {kind}, @scope, {first})
        """;
}
