namespace Tenure;

internal sealed class PostgresServerStatements : ServerStatements
{
    public override string ReadTime => "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint";

    /// <remarks>A promoted standby keeps the system identifier, and one server can have several addresses. Its start is unique.</remarks>
    public override string ReadTimeAndIdentity => $"""
        {ReadTime},
            CASE WHEN NOT pg_is_in_recovery() THEN current_database() || ' on the server that started at '
                || to_char(pg_postmaster_start_time() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') END
        """;

    protected override int DefaultPort => 5432;
}
