using System.Data.Common;
using System.Text;

namespace Tenure.Sql;

/// <summary>The table of records on MySQL and MariaDB. Each request commits, because autocommit may be off.</summary>
internal sealed class MySqlRecordTable(string name) : RecordTable(MySqlProvider.Instance, name)
{
    private const string Commit = MySqlFenceTable.Commit;

    /// <summary>Servers that are too old for it wait for a locked row.</summary>
    private const string SkipLocked = "FOR UPDATE /*!80001 SKIP LOCKED */ /*M!100600 SKIP LOCKED */";

    public override bool HasBatches => true;

    /// <remarks>Drivers can be set to read a char(32) as a GUID.</remarks>
    public override string Create => $"""
        CREATE TABLE IF NOT EXISTS {Name} (
            id varchar(64) PRIMARY KEY, name text NOT NULL, version varchar(32) NOT NULL, content mediumblob NOT NULL
        ) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin
        """;

    /// <remarks>The connection's character set may lack letters of a name.</remarks>
    public override string List => $"SELECT CAST(name AS BINARY) FROM {Name} WHERE name LIKE @pattern; {Commit}";

    public override string Read(int count) => $"SELECT version, content, id FROM {Name} WHERE id IN ({Each(count, "@id#")}); {Commit}";

    /// <remarks>An error for a duplicate key would skip the commit, and leave the row locked.</remarks>
    public override string Insert(int count) => $"""
        INSERT IGNORE INTO {Name} (id, name, version, content)
        VALUES {Each(count, "(@id#, CONVERT(UNHEX(@name#) USING utf8mb4), @version#, UNHEX(@content#))")}; {Commit}
        """;

    /// <remarks>
    /// The derived table only leaves out the locked rows, and its limit keeps the server from merging it. MariaDB's safe update mode
    /// does not accept a key that comes from a join.
    /// </remarks>
    public override string Update(int count) => $"""
        /*M! SET STATEMENT sql_safe_updates = 0 FOR */
        UPDATE (SELECT id FROM {Name} FORCE INDEX (PRIMARY) WHERE id IN ({Each(count, "@id#")}) LIMIT {count} {SkipLocked}) AS free
        STRAIGHT_JOIN {Name} AS record FORCE INDEX (PRIMARY) ON record.id = free.id
        SET record.version = {OfRow(count, "@version#")}, record.content = UNHEX({OfRow(count, "@content#")})
        WHERE record.version = {OfRow(count, "@expected#")}; {Commit}
        """;

    public override string Encode(string text) => Convert.ToHexString(Encoding.UTF8.GetBytes(text));

    /// <remarks>
    /// An administrator's account can write to a read-only replica, and would lead there while another candidate leads
    /// on the primary. The session is ended, so that the pool connects again: after a failover, the host name may
    /// resolve to the new primary.
    /// </remarks>
    public override int Write(DbCommand command)
    {
        using DbCommand check = command.Connection!.CreateCommand();
        check.CommandTimeout = command.CommandTimeout;
        if (!IsReadOnly(check)) return base.Write(command);
        check.CommandText = "ROLLBACK AND NO CHAIN RELEASE";
        check.ExecuteNonQuery();
        throw new IOException("The server is read-only, probably because it is a replica. Connect to the primary.");
    }

    public override bool IsReadOnly(DbCommand check)
    {
        // MariaDB converts the values to OFF, and MySQL to 0.
        check.CommandText = "SELECT REPLACE(CONCAT(@@global.read_only, @@global.innodb_read_only), 'OFF', '0')";
        return check.ExecuteScalar() is not "00";
    }

    public override List<string> Check(Func<string, DbCommand> command)
    {
        Dictionary<string, string> settings = Settings(command);
        if (settings.GetValueOrDefault("wsrep_on") == "ON")
        {
            throw new NotSupportedException(
                "The server is a node of a Galera cluster (wsrep_on is ON), which can lose updates and so elect two "
                + "leaders. Hold the election in another backend.");
        }

        if (settings.TryGetValue("engine", out string? engine) && engine != "InnoDB")
        {
            throw new NotSupportedException(
                $"The table {Name} uses the engine {engine}, but an election needs InnoDB. "
                + $"Run ALTER TABLE {Name} ENGINE = InnoDB.");
        }

        bool hasLog = settings.GetValueOrDefault("log_bin") == "ON";
        string[] mustBeOne = hasLog ? ["innodb_flush_log_at_trx_commit", "sync_binlog"] : ["innodb_flush_log_at_trx_commit"];
        List<string> warnings =
        [
            .. mustBeOne.Where(setting => settings.GetValueOrDefault(setting, "1") != "1").Select(setting =>
                $"{setting} is {settings[setting]}, so a crash of the server's machine can lose commits, and two "
                + "candidates can then lead for up to a lease. Set it to 1."),
        ];

        // A replica that repeats an update would not skip the same rows.
        if (hasLog && settings.GetValueOrDefault("binlog_format") == "STATEMENT")
            warnings.Add("binlog_format is STATEMENT, so the server's replicas can miss writes of elections and jobs. Set it to ROW.");
        return warnings;
    }

    /// <summary>Repeats the text for each row. A <c>#</c> in it ends the name of a parameter.</summary>
    private static string Each(int count, string text, string separator = ", ") =>
        string.Join(separator, Enumerable.Range(0, count).Select(row => text.Replace("#", Parameter("", row), StringComparison.Ordinal)));

    private static string OfRow(int count, string value) => $"CASE record.id {Each(count, $"WHEN @id# THEN {value}", " ")} END";

    /// <summary>Returns the variables that this server has, and the table's engine if the table exists.</summary>
    private Dictionary<string, string> Settings(Func<string, DbCommand> command)
    {
        string[] parts = Name.Split('.');
        using DbCommand query = command($"""
            SHOW GLOBAL VARIABLES
            WHERE Variable_name IN ('wsrep_on', 'innodb_flush_log_at_trx_commit', 'log_bin', 'sync_binlog', 'binlog_format');
            SELECT 'engine', engine FROM information_schema.tables WHERE engine IS NOT NULL
                AND table_schema = {(parts.Length > 1 ? $"'{parts[0]}'" : "DATABASE()")} AND table_name = '{parts[^1]}';
            {Commit}
            """);
        using DbDataReader rows = query.ExecuteReader();
        Dictionary<string, string> settings = [];
        do
        {
            while (rows.Read()) settings[rows.GetString(0)] = rows.GetString(1);
        }
        while (rows.NextResult());
        return settings;
    }
}
