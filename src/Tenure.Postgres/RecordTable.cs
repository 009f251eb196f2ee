namespace Tenure.Postgres;

/// <summary>
/// The table of records, beside the table of elections. The parameters of all statements begin with the election and
/// the key. Only versions are read in batches: many large contents would keep a connection from its renewals.
/// </summary>
internal sealed class RecordTable(ElectionTable elections)
    : PostgresTable(elections.Schema, elections.Name + Suffix, elections.AttemptTimeout)
{
    private const string Suffix = "_record";

    /// <summary>100,000 for each second since 2020. So versions do not repeat after a deletion or a restore.</summary>
    private const string Date = "((extract(epoch FROM clock_timestamp()) - 1577836800) * 100000)::bigint";

    public override string Subject => "record";

    public override string Create => $"""
        CREATE TABLE IF NOT EXISTS {QuotedName} (
            election text,
            key text,
            version bigint NOT NULL,
            content bytea NOT NULL,
            PRIMARY KEY (election, key)
        )
        """;

    public Statement Read => Select("content", "(SELECT $1, $2, 1)", StatementKind.Single);

    public Statement ReadVersion => field ??= Select("''::bytea", "unnest($1, $2) WITH ORDINALITY", StatementKind.Read);

    /// <summary>The further parameters are the content in Base64, and the channel.</summary>
    public Statement Insert => Write($"""
        INSERT INTO {QuotedName} (election, key, version, content)
        SELECT $1, $2, {Date}, decode($3, 'base64') FROM terms
        ON CONFLICT (election, key) DO NOTHING
        """);

    /// <summary>The further parameters are those of <see cref="Insert"/>, and the expected version.</summary>
    public Statement Update => Write($"""
        UPDATE {QuotedName} SET version = greatest(version + 1, {Date}), content = decode($3, 'base64') FROM terms
        WHERE election = $1 AND key = $2 AND version = $5::bigint
        """);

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

    private Statement Write(string change) => new(
        $"{Terms}, written AS ({change} RETURNING version) SELECT version, pg_notify($4, '')::text FROM written",
        StatementKind.Single);
}
