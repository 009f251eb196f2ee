using System.Data.Common;

namespace Tenure;

/// <remarks>The parentheses keep ProxySQL from sending these queries to a replica.</remarks>
internal sealed class MySqlServerStatements : ServerStatements
{
    private const string Time = "TIMESTAMPDIFF(MICROSECOND, '1970-01-01 00:00:00', UTC_TIMESTAMP(6)) DIV 1000";

    public override string ReadTime => $"(SELECT {Time})";

    /// <remarks>MariaDB has no <c>server_uuid</c>, and its <c>read_only</c> may be a word.</remarks>
    public override string ReadTimeAndIdentity => $"""
        (SELECT {Time},
            CASE WHEN CONCAT(@@read_only) IN ('0', 'OFF')
                THEN CONCAT(DATABASE(), ' on ', @@hostname, ':', @@port, ' with the server id ', @@server_id) END)
        """;

    protected override int DefaultPort => 3306;

    /// <remarks>It needs the privilege PROCESS. MariaDB and MySQL have no common table that says who blocks whom.</remarks>
    public override string FindIdleSession(long seconds) => $"""
        (SELECT CONCAT(
            EXISTS (SELECT 1 FROM information_schema.innodb_trx JOIN information_schema.processlist ON id = trx_mysql_thread_id
                WHERE trx_state = 'LOCK WAIT' AND db = DATABASE()),
            'the database session ', id, ' from ', host)
        FROM information_schema.innodb_trx JOIN information_schema.processlist ON id = trx_mysql_thread_id
        WHERE db = DATABASE() AND command = 'Sleep' AND time >= {seconds} AND trx_rows_locked > 0
        ORDER BY time DESC LIMIT 1)
        """;

    /// <remarks>Not each driver reports the state. The numbers mean: syntax, not allowed, not supported, no such function.</remarks>
    public override bool IsRefusal(DbException exception) =>
        base.IsRefusal(exception) || MySqlProvider.ErrorNumber(exception) is 1064 or 1148 or 1235 or 1305;
}
