namespace Tenure;

/// <summary>The table of fences on PostgreSQL.</summary>
/// <remarks>
/// A mark of a session is a shared advisory lock, until the transaction ends. It is in the server's memory only.
/// Whoever raises the fence requests the mark of the present token alone, because this lock has a queue: nobody passes
/// whoever waits. Rows have no such queue for shared locks, so a former leader that writes without a pause could keep
/// the next one waiting for ever.
/// </remarks>
internal sealed class PostgresFenceTable(string name) : FenceTable(PostgresProvider.Instance, name)
{
    /// <summary>The setting in which a transaction shows its token. Guarded tables check it: see <see cref="PostgresGuards"/>.</summary>
    public const string Shown = "tenure.token";

    /// <summary>The setting that says which row the transaction has locked with the present token. It spares a guard its query.</summary>
    public const string Checked = "tenure.checked";

    /// <summary>How many bits of a mark belong to the election: see <see cref="Key"/>.</summary>
    private const int ElectionBits = 40;

    /// <summary>The key of an entry <c>holder</c> of pg_locks.</summary>
    private const string HeldKey = "((holder.classid::bigint << 32) | holder.objid::bigint)";

    /// <summary>The first key of a session's mark: see <see cref="MarkSession"/>.</summary>
    public const string SessionKey = "hashtext(fence.tableoid || '.' || fence.scope)";

    /// <summary>The second key of a session's mark, which has only 32 bits.</summary>
    private const string SessionNumber = "(@number % 2147483647)::integer";

    /// <summary>Makes the transaction's commit durable, also on the standbys that the server waits for.</summary>
    public const string CommitDurably = """
        set_config('synchronous_commit',
            CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on' ELSE current_setting('synchronous_commit') END, true)
        """;

    /// <summary>
    /// The token must be durable before anybody relies on it, even if the session's own commits need not be. A short
    /// statement timeout would end the wait for the row with another error.
    /// </summary>
    public static readonly string RaiseSettings =
        $"set_config('lock_timeout', '{WaitTimeout}', true), set_config('statement_timeout', '0', true), {CommitDurably}";

    public override string Create => PostgresSchemaStatements.CreateUnlessFound(
        Name, "scope text PRIMARY KEY, format integer NOT NULL, number bigint NOT NULL, token text");

    /// <remarks>A planner that knows how small the table is reads it without the index, which saves a fifth of a fence's cost.</remarks>
    public override string Add(string scope) => $"""
        INSERT INTO {Name} (scope, format, number) VALUES ('{scope}', {FenceRow.CurrentFormat}, 0) ON CONFLICT DO NOTHING;
        ANALYZE {Name}
        """;

    /// <remarks>
    /// PostgreSQL calls the functions before it locks the row, so nobody who has the row waits for the mark. Their column
    /// is always 0: a transaction that sees an older row cannot lock it. If the row changes meanwhile, they are called again.
    /// </remarks>
    public override string Lock { get; } =
        $"SELECT format,number,token,num_nulls(set_config('{Shown}',@token,true),{Mark(Key("@token"))},"
        + $"{SetChecked(name, "CASE token WHEN @token THEN token END")}),txid_current()"
        + $"FROM {name} WHERE scope=@scope FOR SHARE";

    /// <remarks>Plain SQL has no statement that raises an error, but a cast does.</remarks>
    public override string LockOrFail(string scope, FencingToken token) =>
        ($"SELECT CAST(coalesce(max(CASE WHEN token=@token AND number={token.Number} AND format={FenceRow.CurrentFormat} THEN '1' END),"
            + $"'{CheckFailed}') AS integer)FROM({Lock})AS fence")
        .Replace("@token", Provider.Literal(token.ToString()), StringComparison.Ordinal)
        .Replace("@scope", Provider.Literal(scope), StringComparison.Ordinal);

    /// <remarks>Only a transaction that can commit can set a savepoint. Both statements share one round trip.</remarks>
    public override string CommitIfIntact => "SAVEPOINT tenure;COMMIT";

    public override string CommitAfterEffect => "COMMIT";

    public override string Raise => $"""
        SELECT {RaiseSettings};
        SELECT pg_advisory_xact_lock({Key("token")}) FROM {Name} WHERE scope = @scope AND number < @number;
        UPDATE {Name} SET number = @number, token = @token WHERE scope = @scope AND number < @number;
        COMMIT
        """;

    /// <remarks>Each insertion names the key, so it fails until a restore has loaded the rows and added that key.</remarks>
    public override string AddJob => $"""
        SELECT {RaiseSettings};
        INSERT INTO {Name} {JobRows} ON CONFLICT (scope) DO NOTHING;
        COMMIT
        """;

    public override string LimitIdleTime(long seconds) =>
        $"SELECT {RaiseSettings}, set_config('idle_in_transaction_session_timeout', '{seconds}s', true)";

    public override string CannotRaise => $"""
        SELECT current_setting('transaction_read_only') = 'on' OR NULLIF(to_regclass('{Name}') IS NULL, true)
            OR EXISTS (SELECT FROM pg_subscription_rel WHERE srrelid = to_regclass('{Name}'))
        """;

    /// <remarks>A row lock is logged, so its commit waits for the standbys, which then have all earlier commits too.</remarks>
    public override string ConfirmDurable =>
        $"SELECT {RaiseSettings} FROM {Name} WHERE scope = @scope AND current_setting('synchronous_standby_names') <> '' FOR SHARE";

    /// <remarks>
    /// No raise waits for this mark: it stays in an idle pool, and earlier versions would not end its session. The session
    /// takes it before it locks the row, so either it sees a higher token, or whoever stores that token sees the mark.
    /// </remarks>
    public override string MarkSession => $"""
        SELECT format, number, token, num_nulls(CASE WHEN number <= @number THEN pg_advisory_lock_shared({SessionKey}, {SessionNumber}) END)
        FROM {Name} AS fence WHERE scope = @scope FOR SHARE
        """;

    /// <remarks>A row lock is logged, so the mark's commit would wait for the disk and the standbys.</remarks>
    public override string AfterMark => ";SELECT set_config('synchronous_commit', 'off', true)";

    public override string UnmarkSession =>
        $"SELECT pg_advisory_unlock_shared({SessionKey}, {SessionNumber}) FROM {Name} AS fence WHERE scope = @scope";

    public override string Stragglers => $"""
        SELECT holder.pid FROM {Name} AS fence JOIN pg_locks AS holder
            ON holder.locktype = 'advisory' AND holder.objsubid = 2 AND holder.classid = {SessionKey}::oid
            AND holder.database = (SELECT oid FROM pg_database WHERE datname = current_database())
        WHERE fence.scope = @scope AND fence.number <= @number AND holder.pid <> pg_backend_pid() AND {MayEnd}
        GROUP BY holder.pid HAVING bool_and(holder.objid <> {SessionNumber}::oid)
        """;

    /// <remarks>Planning the check of the rights takes as long as all other statements of a tick.</remarks>
    public override string MarkedSessions => $"""
        SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 AND pid IS NOT NULL
            AND classid = (SELECT {SessionKey}::oid FROM {Name} AS fence WHERE fence.scope = @scope)
        """;

    /// <remarks>
    /// A pooler gives a session to others, so the number is that of the transaction. After a failover, another one may have it, but
    /// hardly with the election's mark. A commit that waits for a standby must not become visible before that has it,
    /// and only the user who logged in sees that wait.
    /// </remarks>
    public override string EndLost => field ??= $"""
        SELECT set_config('role', 'none', true);
        SELECT pg_terminate_backend(holder.pid) FROM pg_locks AS holder
        WHERE holder.locktype = 'advisory' AND holder.objsubid = 1 AND {HasElectionBits("@scope")} AND holder.pid IN (
            SELECT pid FROM pg_stat_activity
            WHERE backend_xid::text = (@lost % 4294967296)::text AND wait_event IS DISTINCT FROM 'SyncRep')
        """;

    public override string RightToEnd => "the role pg_signal_backend";

    /// <remarks>A prepared transaction has no session that somebody could end.</remarks>
    public override string Holders => $"""
        SELECT holder.pid FROM {Name} AS fence JOIN pg_locks AS holder ON {IsHolder}
        WHERE fence.scope = @scope AND fence.number < @number AND holder.pid IS NOT NULL
        GROUP BY holder.pid HAVING bool_and({HeldKey} <> ({Key("@token", table: "fence.tableoid")}))
        """;

    /// <summary>The key of the mark of the token that a row <c>fence</c> has now.</summary>
    public static string PresentKey => Key("fence.token", "fence.scope", "fence.tableoid");

    /// <summary>Whether a row <c>fence</c> is neither damaged nor of a later version.</summary>
    public static string IsWhole => $"""
        fence.format = {FenceRow.CurrentFormat} AND CASE WHEN fence.token IS NULL THEN fence.number = 0
            ELSE fence.number > 0 AND starts_with(fence.token, fence.scope || '#' || fence.number || '@') AND fence.token NOT LIKE '%@' END
        """;

    /// <summary>
    /// Joins a row <c>fence</c> with the entries <c>holder</c> of pg_locks that mark its election. Another table may have
    /// an election of the same name, so the session must also have locked rows of this table.
    /// </summary>
    public static string IsHolder => $"""
        holder.locktype = 'advisory' AND holder.mode = 'ShareLock' AND holder.granted AND holder.objsubid = 1
            AND holder.database = (SELECT oid FROM pg_database WHERE datname = current_database())
            AND {HasElectionBits("fence.scope")}
            AND (holder.pid, fence.tableoid) IN (SELECT pid, relation FROM pg_locks WHERE mode = 'RowShareLock')
        """;

    /// <summary>
    /// Whether <see cref="EndHolder"/> may end the session of a <c>holder</c>. Without the right, an attempt fails the
    /// whole statement.
    /// </summary>
    public static string MayEnd => $"({MayEndAs("current_user")} OR {MayEndAs("session_user")})";

    /// <summary>
    /// Ends the session of a <c>holder</c>. A session belongs to the user who logged in, and after SET ROLE, the current
    /// role may lack that user's rights. Then the expression leaves the role for this one call.
    /// </summary>
    public static string EndHolder => $"""
        CASE WHEN {MayEndAs("current_user")} THEN pg_terminate_backend(holder.pid) ELSE (
            SELECT num_nulls(set_config('role', 'none', true), pg_terminate_backend(holder.pid), set_config('role', saved.role, true)) = 0
            FROM (SELECT current_setting('role') AS role OFFSET 0) AS saved) END
        """;

    public override string End(long session) => $"""
        SELECT {EndHolder} FROM (SELECT {session} AS pid) AS holder
        WHERE holder.pid IN ({Holders}) OR holder.pid IN ({Stragglers})
        """;

    /// <remarks>
    /// One column costs less than two, and the constants let a prepared statement compute the key of the mark only once.
    /// The functions are not in the WHERE clause, because PostgreSQL may call them there for other rows, too. The inner ones
    /// run before the row is locked, when it may still get another token. The offset keeps the planner from dropping the outer one.
    /// </remarks>
    public override string Condition(string scope, FencingToken token)
    {
        string shown = Provider.Literal(token.ToString());
        string key = Key(shown, Provider.Literal(scope), $"CAST('{Name}' AS regclass)");
        return $"EXISTS(SELECT {SetChecked(Name, shown)}"
            + $"FROM(SELECT num_nulls(set_config('{Shown}',{shown},true),{Mark(key)})"
            + $"FROM {Name} WHERE {Has(scope, token)} FOR SHARE)AS locked OFFSET 0)";
    }

    /// <summary>Marks the session for a token, in a statement on the fence's row.</summary>
    public static string MarkOf(string token) => Mark(Key(token));

    private static string HasElectionBits(string scope) => $"({HeldKey} # hashtextextended({scope}, 0)) >> {64 - ElectionBits} IN (0, -1)";

    private static string MayEndAs(string user) => $"""
        EXISTS (
            SELECT FROM pg_stat_activity AS session JOIN pg_roles AS owner ON owner.oid = session.usesysid, pg_roles AS actor
            WHERE session.pid = holder.pid AND actor.rolname = {user} AND (NOT owner.rolsuper OR actor.rolsuper)
                AND (pg_has_role(actor.oid, owner.oid, 'USAGE') OR pg_has_role(actor.oid, 'pg_signal_backend', 'USAGE')))
        """;

    /// <remarks>If the table is not in the current schema, the value names none, so each guard makes its query.</remarks>
    private static string SetChecked(string table, string token)
    {
        string name = table.Contains('.', StringComparison.Ordinal) ? $"'{table} '" : $"quote_ident(current_schema),'.{table} '";
        return $"set_config('{Checked}',concat({name},{token}),true)";
    }

    private static string Mark(string key) => $"pg_advisory_xact_lock_shared({key})";

    /// <summary>
    /// The key of a mark, in a statement on the fence's row. One lock costs less than two, so the key encodes both election
    /// and token. The upper bits are those of the scope's hash, or all of them inverted, because the shift keeps the sign.
    /// The others depend on the token and the table. Guards of earlier versions lock the scope's hash itself, which
    /// therefore is a mark of the election, too.
    /// </summary>
    private static string Key(string token, string scope = "scope", string table = "tableoid") =>
        $"hashtextextended({scope},0)#(hashtextextended({token},CAST({table} AS int8))>>{ElectionBits})";
}
