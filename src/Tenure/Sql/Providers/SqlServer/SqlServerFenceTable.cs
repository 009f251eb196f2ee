namespace Tenure;

/// <summary>The table of fences on SQL Server. It is not tested against a real server.</summary>
/// <remarks>
/// <para>
/// A key may have only 900 bytes, so it is a hash of the scope. Reads name their lock in a hint, because a plain read
/// takes none under READ_COMMITTED_SNAPSHOT, SNAPSHOT and READ UNCOMMITTED.
/// </para>
/// <para>
/// The mark of a session is a shared application lock, whose name has the election and the token's number. It belongs
/// to the session, as on MySQL: after a deadlock or a rollback by XACT_ABORT, each further statement commits by itself.
/// </para>
/// </remarks>
internal sealed class SqlServerFenceTable(string name) : FenceTable(SqlServerProvider.Instance, SqlServer.Qualify(name))
{
    public const string Collation = "COLLATE Latin1_General_BIN2";

    /// <summary>The errors of a user who may not read a dynamic management view.</summary>
    internal const string NoRightToView = "262, 297, 300, 371";

    /// <summary>The token's number in 16 hexadecimal digits, which sort as the numbers do.</summary>
    private const string Number = "CONVERT(char(16), CAST(@number AS binary(8)), 2)";

    /// <summary>sys.dm_tran_locks shows only 32 characters of a mark, and the number needs 16 of them.</summary>
    private const int PrefixLength = 15;

    private static readonly string IsRow = $"id = {Key("@scope")}";

    private static readonly string Columns = $"""
        id binary(32) PRIMARY KEY, scope varchar({MaxScopeLength}) {Collation} NOT NULL,
            format int NOT NULL, number bigint NOT NULL, token varchar(max) {Collation} NULL
        """;

    public override string Create => SqlServer.CreateIfMissing(Name, Columns);

    public override string Add(string scope) => $"""
        INSERT INTO {Name} (id, scope, format, number)
        SELECT {Key($"'{scope}'")}, '{scope}', {FenceRow.CurrentFormat}, 0
        WHERE NOT EXISTS (SELECT 1 FROM {Name} WITH (UPDLOCK, HOLDLOCK) WHERE id = {Key($"'{scope}'")})
        """;

    public override string Read => $"""
        SET IMPLICIT_TRANSACTIONS OFF;
        SELECT format, number, token FROM {Name} WITH (READCOMMITTEDLOCK) WHERE {IsRow}
        """;

    public override string ReadJob => $"""
        SET IMPLICIT_TRANSACTIONS OFF;
        SELECT format, number, token,
            (SELECT number FROM {Name} WITH (READCOMMITTEDLOCK) WHERE id = {Key("@membership")})
        FROM {Name} WITH (READCOMMITTEDLOCK) WHERE {IsRow}
        """;

    public override string AddJob => $"""
        {SqlServer.Autocommit} SET LOCK_TIMEOUT {WaitTimeout};
        INSERT INTO {Name} (id, scope, format, number)
        SELECT {Key("wanted.scope")}, wanted.scope, {FenceRow.CurrentFormat}, 0
        FROM (VALUES (@scope), (@membership)) AS wanted (scope)
        WHERE NOT EXISTS (SELECT 1 FROM {Name} WITH (UPDLOCK, HOLDLOCK) WHERE id = {Key("wanted.scope")})
        """;

    /// <remarks>The subquery has no hint, so under SNAPSHOT it sees what the transaction's other reads see.</remarks>
    public override string Lock => field ??= $"""
        DECLARE @mark nvarchar(255) = CONCAT({Prefix}, {Number});
        IF APPLOCK_MODE('public', @mark, 'Session') = 'NoLock' EXEC sys.sp_getapplock @mark, 'Shared', 'Session';
        SELECT format, number, token, number - (SELECT seen.number FROM {Name} AS seen WHERE seen.{IsRow})
        FROM {Name} WITH (HOLDLOCK, ROWLOCK) WHERE {IsRow}
        """;

    public override string Raise => $"""
        {SqlServer.Autocommit} SET LOCK_TIMEOUT {WaitTimeout};
        UPDATE {Name} WITH (ROWLOCK) SET number = @number, token = @token WHERE {IsRow} AND number < @number
        """;

    /// <summary>A batch with parameters must not commit a transaction that began outside it (error 266).</summary>
    public override bool RaisesInTransaction => false;

    public override string Holders => List(Sessions);

    public override string MarkSession => $"SET IMPLICIT_TRANSACTIONS OFF; {Lock}";

    public override string Unmark => $"""
        DECLARE @mark nvarchar(255) = CONCAT({Prefix}, {Number});
        IF APPLOCK_MODE('public', @mark, 'Session') <> 'NoLock' EXEC sys.sp_releaseapplock @mark, 'Session'
        """;

    public override string Stragglers => Holders;

    public override string IdleStragglers => List(
        $"SELECT session_id FROM sys.dm_exec_sessions WHERE status = 'sleeping' AND session_id IN ({Sessions})");

    public override string RightToEnd =>
        "VIEW SERVER STATE and ALTER ANY CONNECTION, or on Azure SQL VIEW DATABASE STATE and KILL DATABASE CONNECTION. "
        + "SQL Server asks for these also to terminate the user's own sessions";

    /// <remarks>
    /// Unlike the other servers, this one lets no login end its own sessions. Azure SQL Database has permissions of its own, and
    /// SQL Server 2022 a narrower one to see the locks. HAS_PERMS_BY_NAME returns null for one that the server does not know.
    /// </remarks>
    public override string ListDelays => """
        SET IMPLICIT_TRANSACTIONS OFF;
        SELECT 'this login may not end sessions, so a new leader waits for a paused one. Grant it ' + needed FROM (VALUES
            (0, 'VIEW SERVER STATE', COALESCE(
                HAS_PERMS_BY_NAME(NULL, NULL, 'VIEW SERVER PERFORMANCE STATE'), HAS_PERMS_BY_NAME(NULL, NULL, 'VIEW SERVER STATE'))),
            (0, 'ALTER ANY CONNECTION', HAS_PERMS_BY_NAME(NULL, NULL, 'ALTER ANY CONNECTION')),
            (1, 'VIEW DATABASE STATE', HAS_PERMS_BY_NAME(NULL, 'DATABASE', 'VIEW DATABASE STATE')),
            (1, 'KILL DATABASE CONNECTION', HAS_PERMS_BY_NAME(NULL, 'DATABASE', 'KILL DATABASE CONNECTION'))
        ) AS rights (is_azure, needed, is_held)
        WHERE is_held = 0 AND is_azure = IIF(CAST(SERVERPROPERTY('EngineEdition') AS int) = 5, 1, 0)
        UNION ALL
        SELECT 'checks for a restore and repairs wait for each running tick. Turn READ_COMMITTED_SNAPSHOT on'
        FROM sys.databases WHERE name = DB_NAME() AND is_read_committed_snapshot_on = 0
        """;

    private string Prefix => PrefixOf("@scope");

    /// <summary>Selects the other sessions whose marks all have a lower number.</summary>
    private string Sessions => $"""
        SELECT request_session_id FROM (
            SELECT request_session_id, resource_description {Collation} AS mark FROM sys.dm_tran_locks
            WHERE resource_type = 'APPLICATION' AND resource_database_id = DB_ID()
                AND request_session_id > 0 AND request_session_id <> @@SPID
        ) AS marks
        WHERE CHARINDEX({Prefix}, mark) > 0 GROUP BY request_session_id
        HAVING MAX(SUBSTRING(mark, CHARINDEX({Prefix}, mark) + {PrefixLength}, 16)) < {Number}
        """;

    /// <remarks>The server soon gives the number of a session to another one, so the mark is checked again.</remarks>
    public override string End(long session) =>
        $"SET IMPLICIT_TRANSACTIONS OFF; IF {session} IN ({Sessions}) KILL {session}";

    public override string Condition(string scope, FencingToken token) =>
        $"EXISTS (SELECT 1 FROM {Name} WITH (HOLDLOCK, ROWLOCK) "
        + $"WHERE id={Key(Provider.Literal(scope))} AND {Has(scope, token)})";

    /// <summary>The start of the marks of an election in this table.</summary>
    public string PrefixOf(string scope) =>
        $"LEFT(CONVERT(char(64), HASHBYTES('SHA2_256', CONCAT(OBJECT_ID('{Name}'), '.', {scope})), 2), {PrefixLength})";

    /// <summary>The cast gives a parameter, which is UTF-16, the same hash as a constant.</summary>
    public static string Key(string scope) => $"HASHBYTES('SHA2_256', CAST({scope} AS varchar({MaxScopeLength})))";

    /// <summary>
    /// Lists nothing if this user may not see other sessions, so the fence waits for them. Inside a transaction, KILL
    /// is not allowed, and the error could roll the transaction back.
    /// </summary>
    public static string List(string sessions) => $"""
        SET IMPLICIT_TRANSACTIONS OFF;
        IF @@TRANCOUNT = 0 BEGIN TRY {sessions} END TRY
        BEGIN CATCH IF ERROR_NUMBER() NOT IN ({NoRightToView}) THROW; END CATCH
        """;
}
