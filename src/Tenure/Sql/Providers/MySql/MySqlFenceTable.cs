using System.Data.Common;

namespace Tenure;

/// <summary>The table of fences on MariaDB and MySQL.</summary>
/// <remarks>
/// <para>
/// A mark of a session is a lock by name. The name has the session's number, because such a lock cannot be shared. Only
/// the session's own user has to be able to see and end the session.
/// </para>
/// <para>
/// A transaction takes the mark of its token before that of its election. Otherwise another session of the same leader
/// could end it between the two.
/// </para>
/// <para>
/// ProxySQL handles a request that begins with KILL or SET itself, and usually sends one that begins with SELECT to a replica,
/// which has other sessions. So the requests of a raise begin with a parenthesis or with <c>DO 0</c> instead.
/// </para>
/// </remarks>
internal class MySqlFenceTable(string name) : FenceTable(MySqlProvider.Instance, name)
{
    /// <summary>A mark is a hash of the column's bytes, whatever the character set of the connection is.</summary>
    protected const string ScopeParameter = "CONVERT(@scope USING ascii)";

    /// <summary>With another <c>completion_type</c>, a bare COMMIT would begin a transaction, or end the session.</summary>
    public const string Commit = "COMMIT AND NO CHAIN NO RELEASE";

    /// <summary>The server's default may be an older row format, in which a key has at most 767 bytes.</summary>
    public const string TableOptions = "ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET ascii COLLATE ascii_bin";

    private const string NoRelease = "completion_type = REPLACE(@@completion_type, 'RELEASE', 'NO_CHAIN')";

    public override string KeepSession => $"DO 0; SET {NoRelease}";

    public override string OwnWithoutRollback => field ??= string.Join(
        "\nUNION ALL ",
        from table in new[] { Name, Positions.PositionName, Positions.LogName }
        select $"({MySqlCatalog.WithoutRollback} {MySqlCatalog.Is(table)})");

    public override string AllWithoutRollback => $"({MySqlCatalog.WithoutRollback} table_schema = DATABASE())";

    public override string Read => $"({base.Read})";

    public override string ReadJob => $"({base.ReadJob})";

    public override string AddJob => $"INSERT IGNORE INTO {Name} {JobRows}; {Commit}";

    public override string Create => $"""
        CREATE TABLE IF NOT EXISTS {Name} (
            scope varchar({MaxScopeLength}) PRIMARY KEY, format int NOT NULL, number bigint NOT NULL, token text
        ) {TableOptions}
        """;

    /// <remarks>The session may have switched autocommit off.</remarks>
    public override string Add(string scope) => $"""
        INSERT IGNORE INTO {Name} (scope, format, number) VALUES ('{scope}', {FenceRow.CurrentFormat}, 0);
        {Commit}
        """;

    /// <remarks>
    /// InnoDB takes a transaction's snapshot at its first plain read, which must be the work's. Otherwise the work would miss
    /// what is committed while it waits for a lock. So all reads that precede or accompany a work are locking ones.
    /// </remarks>
    public override string Lock => field ??= $"""
        SELECT format, number, token, 0,
            {Take(Mark("@token", "CONNECTION_ID()"))}, {Take(Mark(Election(Name), "CONNECTION_ID()"))},
            CONNECTION_ID()
        FROM {Name} WHERE scope = @scope LOCK IN SHARE MODE
        """;

    /// <remarks>
    /// If the savepoint precedes the transaction's first use of InnoDB, the rollback also drops the snapshot of this read.
    /// </remarks>
    public override string ReadInSnapshot => field ??= $"""
        SAVEPOINT tenure_snapshot; SELECT number FROM {Name} WHERE scope = @scope;
        ROLLBACK TO SAVEPOINT tenure_snapshot; RELEASE SAVEPOINT tenure_snapshot
        """;

    /// <remarks>
    /// The savepoint ends with the transaction, so the commit can detect that. Statements after a deadlock still commit by
    /// themselves. Autocommit cannot be turned off for them: EF Core's providers turn it on again, which would commit.
    /// </remarks>
    public override string LockOwned => field ??= $"{LockForTick}; SAVEPOINT tenure_fence";

    public override string LockForTick => field ??= $"{Lock}{(LockEndsWithSet ? "," : "; SET")} {NoRelease}";

    public override string RequireIntact => "RELEASE SAVEPOINT tenure_fence";

    public override string RequireTransaction => "SAVEPOINT tenure_probe; RELEASE SAVEPOINT tenure_probe";

    public override string CommitIfIntact => field ??= $"{RequireIntact}; {CommitAfterEffect}";

    public override string CommitAfterEffect => Commit;

    /// <remarks>MariaDB and MySQL limit the time of a statement in different ways, and each ignores the other's.</remarks>
    public override string Raise => $"""
        /*M! SET STATEMENT max_statement_time = {WaitTimeout} / 1000 FOR */
        SELECT /*+ MAX_EXECUTION_TIME({WaitTimeout}) */ number FROM {Name} WHERE scope = @scope FOR UPDATE;
        UPDATE {Name} SET number = @number, token = @token WHERE scope = @scope AND number < @number;
        {Commit}
        """;

    public override string LimitIdleTime(long seconds) =>
        $"{KeepSession}, /*! @tenure_wait_timeout */ = @@wait_timeout, wait_timeout = {seconds}";

    public override string RestoreIdleTime => "DO 0; SET wait_timeout = /*! @tenure_wait_timeout */";

    /// <remarks>MariaDB 12 has names for the values.</remarks>
    public override string CannotRaise => "(SELECT CAST(@@read_only AS char) NOT IN ('0', 'OFF'))";

    /// <remarks>Without autocommit, an earlier read has begun a transaction.</remarks>
    public override string Refresh => Commit;

    public override string Holders => Stragglers;

    /// <remarks>
    /// A mark stays until <see cref="Unmark"/>, or until the session is reset or closed. Until then, the session may write what
    /// no transaction fences: TRUNCATE has committed it early, or a deadlock has taken it back.
    /// </remarks>
    public override string Stragglers => SessionsWith(Election(Name));

    public override string IdleStragglers => SessionsWith(Election(Name), " AND session.command = 'Sleep'");

    public override string MarkSession => Lock;

    /// <remarks>After a USE, the election's mark has another name, and both marks stay.</remarks>
    public override string Unmark => field ??= $"""
        (SELECT IF(RELEASE_LOCK({Mark(Election(Name, ScopeParameter), "CONNECTION_ID()")}),
            RELEASE_LOCK({Mark("@token", "CONNECTION_ID()")}) IS TRUE, 0))
        """;

    /// <remarks>MySQL has no variable that shows a transaction, but this SET fails in one. A fenced session can write anyway.</remarks>
    public override string UnmarkIfIdle => field ??= $"DO 0; SET TRANSACTION READ WRITE; {Unmark}";

    /// <remarks>A server that has restarted uses the numbers again. The mark spares all sessions but this leader's.</remarks>
    public override string EndLost => field ??= $"DO 0; KILL IF(IS_USED_LOCK({Mark("@token", "@lost")}) = @lost, @lost, 0)";

    public override string RightToEnd => "PROCESS, and CONNECTION_ADMIN on MySQL or CONNECTION ADMIN on MariaDB";

    /// <summary>Whether a further assignment can join the last statement of <see cref="Lock"/>.</summary>
    protected virtual bool LockEndsWithSet => false;

    /// <summary>Names the election of a row in the mark that a condition takes.</summary>
    protected virtual string ConditionScope => Election(Name);

    /// <summary>The marks that a condition takes only for the guards.</summary>
    /// <remarks>A condition is text, so it can reach a session that <see cref="MySqlSession"/> does not know.</remarks>
    protected virtual string AndConditionMarks => PoolKeepsMarks ? $" AND GET_LOCK({MySqlPool.UnresetMark}, 0) = 1" : "";

    /// <remarks>
    /// KILL allows no subquery, and no session has the number 0. The variable is in an executable comment, because the
    /// drivers would take it for a parameter.
    /// </remarks>
    public override string End(long session) => $"""
        DO 0; SELECT COUNT(*) INTO /*! @tenure_listed */ FROM ({Holders}) AS listed WHERE id = {session};
        KILL IF(/*! @tenure_listed */ > 0 AND {session} IN ({MarkOwners(session)}), {session}, 0)
        """;

    /// <remarks>
    /// The marks are in the WHERE clause, because the databases do not evaluate what EXISTS selects. Without the derived
    /// table and its limit, MariaDB would evaluate the condition again for each row that the statement changes.
    /// </remarks>
    public override string Condition(string scope, FencingToken token) =>
        $"EXISTS (SELECT 1 FROM (SELECT 1 FROM {Name} WHERE {Has(scope, token)} AND GET_LOCK({Mark("token", "CONNECTION_ID()")}, 0) = 1 "
        + $"AND GET_LOCK({Mark(ConditionScope, "CONNECTION_ID()")}, 0) = 1{AndConditionMarks} "
        + "LIMIT 1 LOCK IN SHARE MODE) AS once)";

    public override void Show(DbConnection connection, DbTransaction? transaction, FencingToken token)
    {
        if (transaction is not null) OnMarked(connection, token);
        else if (PoolKeepsMarks) MySqlSession.OnCondition(connection);
    }

    public override void OnMarked(DbConnection connection, FencingToken token)
    {
        if (PoolKeepsMarks) MySqlSession.Of(connection)?.OnMarked(MarksOf(token));
    }

    /// <remarks>A pool that resets its sessions saves the round trip.</remarks>
    public override bool NeedsUnmark(FencingToken token, bool willClose) =>
        PoolKeepsMarks || !willClose || base.NeedsUnmark(token, willClose);

    public override void OnUnmarked(DbConnection connection, FencingToken token)
    {
        if (PoolKeepsMarks) MySqlSession.Of(connection)?.OnUnmarked(MarksOf(token));
    }

    internal override string OnMarking(DbConnection connection)
    {
        if (!PoolKeepsMarks) return "";
        if (MySqlSession.Of(connection) is not { } session) return $"DO GET_LOCK({MySqlPool.UnresetMark}, 0);\n";
        session.OnMarking();
        return "";
    }

    internal override string AfterLock(string statement) => statement.Replace(
        $"FROM {Name} AS fence",
        $"FROM (SELECT scope, number FROM {Name} WHERE scope = @scope LOCK IN SHARE MODE) AS fence",
        StringComparison.Ordinal);

    /// <summary>A session holds a lock as often as it has taken it, and <see cref="Unmark"/> releases it once.</summary>
    protected virtual string Take(string mark) => $"COALESCE(IS_USED_LOCK({mark}), GET_LOCK({mark}, 0))";

    /// <summary>Identifies what one <see cref="Unmark"/> removes.</summary>
    protected virtual object MarksOf(FencingToken token) => (Name, token);

    /// <summary>Lists the session if it has a mark of the election, in a form that KILL itself can evaluate.</summary>
    protected virtual string MarkOwners(long session) =>
        $"IS_USED_LOCK({Mark(Election(Name, ScopeParameter), $"{session}")})";

    /// <summary>Lists the sessions with a mark, but not that of the token. This one may have the mark of an earlier leadership.</summary>
    protected string SessionsWith(string mark, string filter = "") => $"""
        (SELECT session.id FROM {Name} AS fence JOIN information_schema.processlist AS session
        WHERE fence.scope = @scope AND fence.number <= @number AND session.id <> CONNECTION_ID()
            AND IS_USED_LOCK({Mark(mark, "session.id")}) = session.id AND IS_USED_LOCK({Mark("@token", "session.id")}) IS NULL{filter})
        """;

    /// <summary>
    /// Names the election of a row together with its table, because all databases of a server share the names of locks.
    /// Some servers ignore the case of a table's name. HEX lets any name join the scope, whose character set is ASCII.
    /// </summary>
    public static string Election(string table, string scope = "scope")
    {
        string qualified = table.Contains('.', StringComparison.Ordinal) ? $"'{table}'" : $"CONCAT(DATABASE(), '.{table}')";
        return $"CONCAT(HEX(LOWER({qualified})), '.', {scope})";
    }

    /// <summary>A name may have 64 characters. MySQL 9.6 has no SHA1.</summary>
    public static string Mark(string text, string session) => $"CONCAT('tenure.', LEFT(SHA2({text}, 256), 40), '.', {session})";
}
