using System.Data.Common;
using System.Text;

namespace Tenure.Sql;

/// <summary>The table of records on MySQL and MariaDB. Each request commits, because autocommit may be off.</summary>
internal sealed class MySqlRecordTable(string name) : RecordTable(MySqlProvider.Instance, name)
{
    private const string Commit = MySqlFenceTable.Commit;

    /// <summary>Servers that are too old for it wait for a locked row.</summary>
    private const string SkipLocked = "FOR UPDATE /*!80001 SKIP LOCKED */ /*M!100600 SKIP LOCKED */";

    /// <summary>MariaDB converts the values to OFF, and MySQL to 0.</summary>
    private const string IsWritable = "REPLACE(CONCAT(@@global.read_only, @@global.innodb_read_only), 'OFF', '0') = '00'";

    public override bool HasBatches => true;

    public override string EndSession => "ROLLBACK AND NO CHAIN RELEASE";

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

    /// <remarks>The rows are locked in the order of their keys, so two batches cannot deadlock.</remarks>
    public override string Update(int count) => $"""
        UPDATE {Name} FORCE INDEX (PRIMARY) SET content = UNHEX({OfRow(count, "@content#")}), version = {OfRow(count, "@version#")}
        WHERE id IN ({Each(count, "@id#")}) AND version = {OfRow(count, "@expected#")}; {Commit}
        """;

    /// <remarks>An update that skipped locked rows by itself would need a join, for which MariaDB creates a file each time.</remarks>
    public override string FindFree(int count) =>
        $"SELECT id, version, {IsWritable} FROM {Name} FORCE INDEX (PRIMARY) WHERE id IN ({Each(count, "@id#")}) {SkipLocked}; {Commit}";

    /// <remarks>
    /// After a timeout, Oracle's driver only closes its socket. During a dump, such sessions would soon fill the server. MariaDB and
    /// MySQL each ignore the other's comment.
    /// </remarks>
    internal override string LimitLockWait(string statement, int seconds) => $"/*M! SET STATEMENT lock_wait_timeout = {seconds} FOR */ "
        + statement.Insert(statement.IndexOf(' ', StringComparison.Ordinal), $" /*+ SET_VAR(lock_wait_timeout = {seconds}) */");

    public override string Encode(string text) => Convert.ToHexString(Encoding.UTF8.GetBytes(text));

    public override bool IsReadOnly(DbCommand check)
    {
        check.CommandText = $"SELECT {IsWritable}";
        return !Convert.ToBoolean(check.ExecuteScalar(), provider: null);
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

        string[] mustBeOne = settings.GetValueOrDefault("log_bin") == "ON"
            ? ["innodb_flush_log_at_trx_commit", "sync_binlog"]
            : ["innodb_flush_log_at_trx_commit"];
        return
        [
            .. mustBeOne.Where(setting => settings.GetValueOrDefault(setting, "1") != "1").Select(setting =>
                $"{setting} is {settings[setting]}, so a crash of the server's machine can lose commits, and two "
                + "candidates can then lead for up to a lease. Set it to 1."),
        ];
    }

    /// <summary>Repeats the text for each row. A <c>#</c> in it ends the name of a parameter.</summary>
    private static string Each(int count, string text, string separator = ", ") =>
        string.Join(separator, Enumerable.Range(0, count).Select(row => text.Replace("#", Parameter("", row), StringComparison.Ordinal)));

    private static string OfRow(int count, string value) => $"CASE id {Each(count, $"WHEN @id# THEN {value}", " ")} END";

    /// <summary>Returns the variables that this server has, and the table's engine if the table exists.</summary>
    private Dictionary<string, string> Settings(Func<string, DbCommand> command)
    {
        string[] parts = Name.Split('.');
        using DbCommand query = command($"""
            SHOW GLOBAL VARIABLES
            WHERE Variable_name IN ('wsrep_on', 'innodb_flush_log_at_trx_commit', 'log_bin', 'sync_binlog');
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
