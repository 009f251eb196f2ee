namespace Tenure;

/// <summary>The positions and logs on PostgreSQL.</summary>
/// <remarks>
/// Only a rerun searches the table of positions. The planner would scan so small a table, and at <c>Serializable</c> any
/// two overlapping transactions of different jobs would then conflict. An upsert touches only its own row.
/// </remarks>
internal sealed class PostgresPositionTables(string fences) : PositionTables(fences)
{
    private const string PositionColumns = "scope text, kind text, number bigint NOT NULL, PRIMARY KEY (scope, kind)";
    private const string LogColumns = "scope text, number bigint, content bytea NOT NULL, PRIMARY KEY (scope, number)";

    public override string Create => $"""
        {PostgresSchemaStatements.CreateUnlessFound(PositionName, PositionColumns)};
        {PostgresSchemaStatements.CreateUnlessFound(LogName, LogColumns)}
        """;

    public override string Advance => Upsert;

    public override string AdvanceAndRead => $"{Advance} RETURNING number, {Now}{AndSession}";

    /// <remarks>An upsert returns the newest row, or fails if the isolation level forbids that.</remarks>
    public override bool MayReadOldSnapshot => false;

    public override string Replace => $"""
        INSERT INTO {PositionName} AS present (scope, kind, number) VALUES (@scope, @kind, @next)
        ON CONFLICT (scope, kind) DO UPDATE SET number = @next WHERE present.number = @seen
        """;

    /// <remarks>
    /// A commit evaluates each cursor WITH HOLD, and this one fails. So a commit by the work rolls the transaction back. The
    /// volatile function keeps the planner from evaluating the cast at once.
    /// </remarks>
    public override string BeginEffect => """
        DECLARE tenure_tick CURSOR WITH HOLD FOR
        SELECT CAST('The work of a tick or a seed must not commit' || left(CAST(random() AS text), 0) AS integer)
        """;

    public override string RequireEffect => "MOVE 0 IN tenure_tick";

    public override string EndEffect(string session) => "CLOSE tenure_tick";

    public override string Append => $"""
        WITH advanced AS ({Advance} RETURNING scope, number)
        INSERT INTO {LogName} (scope, number, content) SELECT scope, number, @content FROM advanced RETURNING number, {Now}
        """;

    public override string CurrentUser => "SELECT quote_ident(current_user)";

    protected override string Now => "CAST(extract(epoch FROM clock_timestamp()) AS bigint)";

    protected override string AndReadClaim => $" RETURNING number, {Now}{AndSession}, kind";

    protected override string AndSession => ", CAST(json_build_object("
        + "'role', current_setting('role'), 'search_path', current_setting('search_path')) AS text)";

    /// <remarks>
    /// The settings return for the whole session, so that its next tick finds the same position. Those of the work then
    /// apply again until the commit, which runs its deferred triggers. In a joined transaction, the first settings may
    /// have been local ones, which must not reach the session. The commit is durable, because a record on another server may
    /// soon say that the tick has succeeded.
    /// </remarks>
    public override string ReplaceAfterWork => field ??= $"""
        SELECT set_config('tenure.work_' || key, current_setting(key), true),
            CASE WHEN current_setting(key) <> value THEN set_config(key, value, @joined) END
        FROM json_each_text(CAST(@session AS json));
        {Replace}
        RETURNING set_config('role', current_setting('tenure.work_role'), true),
            set_config('search_path', current_setting('tenure.work_search_path'), true), {PostgresFenceTable.CommitDurably}
        """;
}
