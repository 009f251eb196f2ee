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

    /// <remarks>To wait for an advisory lock for hours is normal.</remarks>
    public override string FindIdleSession(long seconds) => $"""
        SELECT concat(
            EXISTS (SELECT FROM pg_stat_activity WHERE CASE WHEN wait_event_type = 'Lock' AND wait_event <> 'advisory'
                THEN idle.pid = ANY (pg_blocking_pids(pid)) END)::integer,
            'the database session ', idle.pid, ' from ' || host(idle.client_addr))
        FROM pg_stat_activity AS idle WHERE idle.datname = current_database() AND idle.state = 'idle in transaction'
            AND idle.state_change < now() - interval '{seconds} seconds'
        ORDER BY 1 DESC LIMIT 1
        """;
}
