using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>
/// The table of records, beside the table of elections. The parameters for one record begin with the election and
/// the key. Large contents are not read in batches, because they would keep a connection from its renewals.
/// </summary>
internal sealed class RecordTable(ElectionTable elections)
    : PostgresTable(elections.Schema, elections.Name + PostgresElectionTables.RecordSuffix, elections.AttemptTimeout)
{
    /// <summary>Enough for the record of a job.</summary>
    public const int MaxSmallContent = 8 * 1024;

    private const int MaxBatchBytes = 1024 * 1024;
    private const string Batch = "unnest($1, $2) WITH ORDINALITY";

    /// <summary>100,000 for each second since 2020. So versions do not repeat after a deletion or a restore.</summary>
    private const string Date = "((extract(epoch FROM clock_timestamp()) - 1577836800) * 100000)::bigint";

    public override string Subject => "record";

    internal override string Advice => elections.Advice;

    public override string Create => PostgresElectionTables.CreateRecords(QuotedName);

    /// <summary>Cuts off each content one byte after <see cref="MaxSmallContent"/>.</summary>
    public Statement ReadSmall =>
        field ??= Select($"substr(content, 1, {MaxSmallContent + 1})", Batch, StatementKind.Read) with
        {
            AwaitsBurst = false,
            MaxBatch = MaxBatchBytes / MaxSmallContent,
        };

    public Statement Read => field ??= Select("content", "(SELECT $1, $2, 1)", StatementKind.Single);

    public Statement ReadVersion => field ??= Select("''::bytea", Batch, StatementKind.Read);

    /// <summary>Returns one array of the elections that have a record. Its only parameter is the key.</summary>
    public Statement List => new($"SELECT array(SELECT election FROM {QuotedName} WHERE key = $1)", StatementKind.Single);

    /// <summary>
    /// The further parameters are the content in Base64, and the channel. Of several requests for one record, only the
    /// first can succeed. The order keeps the batches of two processes from a deadlock.
    /// </summary>
    public Statement Insert => field ??= Statement.BatchedWrite(
        $"""
        {Terms}, request AS MATERIALIZED (
            SELECT DISTINCT ON (election, key) request.*
            FROM terms, unnest($1, $2, $3, $4) WITH ORDINALITY AS request (election, key, content, channel, position)
            ORDER BY election, key, position
        ), written AS (
            INSERT INTO {QuotedName} (election, key, version, content)
            SELECT election, key, {Date}, decode(content, 'base64') FROM request
            ON CONFLICT (election, key) DO NOTHING RETURNING election, key, version
        )
        SELECT position, version, pg_notify(channel, '')::text FROM written JOIN request USING (election, key)
        """);

    /// <summary>The further parameters are those of <see cref="Insert"/>, and the expected version.</summary>
    public Statement Update => field ??= new(
        $"""
        {Terms}, written AS (
            UPDATE {QuotedName} SET version = greatest(version + 1, {Date}), content = decode($3, 'base64') FROM terms
            WHERE election = $1 AND key = $2 AND version = $5::bigint RETURNING version
        )
        SELECT 1 AS position, version, pg_notify($4, '')::text FROM written
        """,
        StatementKind.Single);

    /// <summary>
    /// <see cref="Update"/> for a batch. A request gets no row if its record has another version, and a row without a version if it
    /// was skipped. Of several requests for one record, all but one are skipped.
    /// </summary>
    public Statement UpdateMany => field ??= Statement.BatchedWrite($"""
        {Terms}, request AS MATERIALIZED (
            SELECT request.*
            FROM terms, unnest($1, $2, $3, $4, $5::bigint[]) WITH ORDINALITY AS request (election, key, content, channel, version, position)
        ), locked AS MATERIALIZED (
            SELECT * FROM request WHERE ({FindExpected} FOR NO KEY UPDATE SKIP LOCKED)
        ), written AS (
            UPDATE {QuotedName} AS stored SET version = greatest(stored.version + 1, {Date}), content = decode(locked.content, 'base64')
            FROM locked WHERE stored.election = locked.election AND stored.key = locked.key AND stored.version = locked.version
            RETURNING position, stored.version, pg_notify(channel, '')::text
        )
        SELECT position, written.version FROM request LEFT JOIN written USING (position)
        WHERE written.version IS NOT NULL OR ({FindExpected})
        """) with
    {
        // A job's start and result keep its slot.
        Linger = TimeSpan.FromMilliseconds(10),
    };

    private string FindExpected =>
        $"SELECT true FROM {QuotedName} WHERE election = request.election AND key = request.key AND version = request.version";

    /// <summary>
    /// Always returns a row; its version is 0 if there is no record. A standby may be behind, so there the statement
    /// fails as a write would, and the pool connects again.
    /// </summary>
    private Statement Select(string content, string requests, StatementKind kind) => new(
        $"""
        SELECT request.position, coalesce(version, 0), coalesce({content}, ''), CASE WHEN pg_is_in_recovery() THEN txid_current() END
        FROM {requests} AS request (election, key, position) LEFT JOIN {QuotedName} USING (election, key)
        """,
        kind);
}
