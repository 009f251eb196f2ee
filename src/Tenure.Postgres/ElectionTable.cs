using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>
/// The table of elections, with one row for each, and all statements on it. Rows are never deleted, and a token only
/// rises, so no token is ever used twice. All times come from the database's clock with clock_timestamp(), because
/// now() is constant during a transaction. Each statement is its own transaction and leaves nothing in the session.
/// </summary>
/// <param name="schema">The table's schema.</param>
/// <param name="table">The table's name.</param>
/// <param name="fences">The table of fences, if winning an election also raises its fence.</param>
/// <param name="attemptTimeout">How long a candidate waits for a response.</param>
internal sealed class ElectionTable(string schema, string table, string? fences = null, TimeSpan attemptTimeout = default)
    : PostgresTable(schema, table, attemptTimeout)
{
    /// <summary>The payloads of the notifications that a lease was taken, and that it was given back.</summary>
    public const string Taken = "held", Freed = "free";

    private ElectionTable? _elsewhere;

    public RecordTable Records => field ??= new(this);

    public override string? Fences => fences;

    public override string Subject => "election";

    internal override string Advice => ScriptAdvice.ForElections(
        PostgresProvider.Instance,
        Schema == PostgresElectionTables.DefaultSchema ? null : Schema,
        Name == PostgresElectionTables.DefaultTable ? null : Name);

    public override string Create => PostgresElectionTables.CreateElections(QuotedName);

    /// <summary>
    /// Takes the row if nobody holds it. Returns one row with the token, or none. If the campaign already holds the row
    /// because a response was lost, it gets the same token again. Otherwise the token is also higher than $6, the highest
    /// that the candidate has seen. The last column says whether the fence, if there shall be one, accepted the token.
    /// </summary>
    public Statement Take => field ??= new(
        $"""
        {Terms}, taken AS (
            INSERT INTO {QuotedName} AS held (election, token, holder, lease_id, expires)
            SELECT $1, $6::bigint + 1, $2, $3::uuid, clock_timestamp() + $4::interval FROM terms
            ON CONFLICT (election) DO UPDATE SET
                token = CASE WHEN held.lease_id = $3::uuid AND held.expires > clock_timestamp() THEN held.token ELSE greatest(held.token, $6::bigint) + 1 END,
                holder = $2, lease_id = $3::uuid, expires = clock_timestamp() + $4::interval
            WHERE (held.expires <= clock_timestamp() OR held.lease_id = $3::uuid) AND held.token BETWEEN 0 AND {ElectionRow.LastUsableToken}
            RETURNING token
        ){(fences is null ? "" : RaiseFence)}
        SELECT token, pg_notify($5, '{Taken}')::text, {(fences is null ? "true" : "EXISTS (SELECT FROM raised)")} FROM taken
        """,
        StatementKind.Single);

    /// <summary>
    /// <see cref="Take"/> for a batch, without fences. A request gets no row if another campaign has the lease, and a row without a
    /// token if it was skipped. The order keeps the insertions of two processes from a deadlock.
    /// </summary>
    public Statement TakeMany => field ??= Statement.BatchedWrite($"""
        {Terms}, request AS MATERIALIZED (
            SELECT request.*, (
                SELECT ((expires <= clock_timestamp() OR lease_id = request.lease_id) AND token BETWEEN 0 AND {ElectionRow.LastUsableToken}) IS TRUE
                FROM {QuotedName} WHERE election = request.election) AS available
            FROM terms, unnest($1, $2, $3::uuid[], $4::interval[], $5, $6::bigint[])
                WITH ORDINALITY AS request (election, holder, lease_id, duration, channel, above, position)
        ), taken AS (
            INSERT INTO {QuotedName} AS held (election, token, holder, lease_id, expires)
            SELECT DISTINCT ON (election) election, above + 1, holder, lease_id, clock_timestamp() + duration FROM request
            WHERE CASE WHEN available THEN (SELECT true FROM {QuotedName} WHERE election = request.election FOR NO KEY UPDATE SKIP LOCKED)
                ELSE available IS NULL END
            ORDER BY election, position
            ON CONFLICT (election) DO UPDATE SET
                token = CASE WHEN held.lease_id = excluded.lease_id AND held.expires > clock_timestamp() THEN held.token ELSE greatest(held.token + 1, excluded.token) END,
                holder = excluded.holder, lease_id = excluded.lease_id, expires = excluded.expires
            WHERE (held.expires <= clock_timestamp() OR held.lease_id = excluded.lease_id) AND held.token BETWEEN 0 AND {ElectionRow.LastUsableToken}
            RETURNING election, lease_id, token
        )
        SELECT position, token, CASE WHEN token IS NOT NULL THEN pg_notify(channel, '{Taken}')::text END
        FROM request LEFT JOIN taken USING (election, lease_id) WHERE token IS NOT NULL OR available
        """);

    /// <summary>Renews leases. The third parameter is the duration.</summary>
    public Statement Renew => field ??= ChangeLeases("clock_timestamp() + locked.argument::interval", effect: "NULL");

    /// <summary>Ends leases and notifies the listeners. The third parameter is the channel.</summary>
    public Statement Free =>
        field ??= ChangeLeases("clock_timestamp()", effect: $"pg_notify(locked.argument, '{Freed}')") with
        {
            // The record already shows the end of the run, so nobody waits for this.
            Linger = TimeSpan.FromMilliseconds(100),
        };

    /// <summary>
    /// Reads rows, with the remaining time in seconds. The remaining time is at most an hour, because somebody may
    /// have written "infinity" by hand, and PostgreSQL cannot calculate with that.
    /// </summary>
    public Statement Select => field ??= new(
        $"""
        SELECT request.position, token, holder, lease_id,
            extract(epoch FROM greatest(least(expires, clock.time + interval '1 hour'), clock.time) - clock.time)::float8
        FROM unnest($1) WITH ORDINALITY AS request (election, position) JOIN {QuotedName} USING (election), (SELECT clock_timestamp() AS time) AS clock
        """,
        StatementKind.Read)
    {
        // Other replicas have run most of the jobs that are read together. The rest form a group here, which then stays together.
        Linger = TimeSpan.FromMilliseconds(100),
    };

    /// <summary>
    /// Raises the election's fence to the token that was taken. The former leader's lease is over, so its open
    /// transactions are ended first. The statement waits for those that it may not end. It waits for their advisory lock
    /// and not for the row, because only that lock has a queue: the former leader's new transactions cannot overtake it.
    /// A wait for the row could last for ever, as lock_timeout restarts with each holder and a statement cannot set its
    /// own statement_timeout. So the attempt fails at once if the row is still locked, and the next one ends sessions again.
    /// </summary>
    private string RaiseFence => $"""
        , ended AS (
            SELECT count({PostgresFenceTable.EndHolder}) FROM taken, {fences} AS fence JOIN pg_locks AS holder ON {PostgresFenceTable.IsHolder}
            WHERE fence.scope = $7 AND {PostgresFenceTable.IsWhole} AND fence.number < taken.token AND {PostgresFenceTable.MayEnd}
        ), queued AS (
            SELECT count(pg_advisory_xact_lock({PostgresFenceTable.PresentKey})) FROM taken, ended, {fences} AS fence
            WHERE fence.scope = $7 AND {PostgresFenceTable.IsWhole} AND fence.number < taken.token
        ), locked AS MATERIALIZED (
            SELECT fence.scope FROM taken, queued, {fences} AS fence WHERE fence.scope = $7 FOR NO KEY UPDATE OF fence NOWAIT
        ), raised AS (
            UPDATE {fences} AS fence SET number = taken.token, token = $7 || '#' || taken.token || '@' || $8 FROM taken, locked
            WHERE fence.scope = locked.scope AND {PostgresFenceTable.IsWhole}
                AND (fence.number < taken.token OR fence.token = $7 || '#' || taken.token || '@' || $8)
            RETURNING 1
        )
        """;

    /// <summary>The same table in another schema.</summary>
    public ElectionTable In(string otherSchema)
    {
        if (_elsewhere is { } last && last.Schema == otherSchema) return last;
        return _elsewhere = new(otherSchema, Name, fences, AttemptTimeout);
    }

    /// <summary>
    /// Sets the end of leases that have not expired. It returns a row for each of these, which says whether the lease was
    /// changed. A locked row is skipped, so that it does not delay the other elections of the batch.
    /// </summary>
    private Statement ChangeLeases(string expires, string effect) => new(
        $"""
        {Terms}, request AS (
            SELECT request.* FROM terms, unnest($1, $2::uuid[], $3) WITH ORDINALITY AS request (election, lease_id, argument, position)
        ), locked AS MATERIALIZED (
            SELECT request.* FROM request JOIN {QuotedName} AS held USING (election, lease_id)
            WHERE held.expires > clock_timestamp() FOR NO KEY UPDATE OF held SKIP LOCKED
        ), changed AS (
            UPDATE {QuotedName} AS held SET expires = {expires} FROM locked
            WHERE held.election = locked.election AND held.lease_id = locked.lease_id AND held.expires > clock_timestamp()
            RETURNING held.election, held.lease_id, {effect}::text
        )
        SELECT request.position, changed.election IS NOT NULL
        FROM request LEFT JOIN changed USING (election, lease_id) LEFT JOIN {QuotedName} AS held USING (election, lease_id)
        WHERE changed.election IS NOT NULL OR held.expires > clock_timestamp()
        """,
        StatementKind.Lease);
}
