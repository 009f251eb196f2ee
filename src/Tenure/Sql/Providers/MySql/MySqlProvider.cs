using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Text;
using Tenure.Sql;

namespace Tenure;

/// <summary>MySQL and MariaDB, with MySqlConnector or Oracle's driver.</summary>
internal sealed class MySqlProvider : SqlProvider
{
    public static readonly MySqlProvider Instance = new();

    public override SqlDialect Dialect => SqlDialect.MySql;

    public override IReadOnlyList<string> Products => ["MySQL", "MariaDB"];

    public override IReadOnlyList<string> CommandLineNames => ["mariadb", "mysql"];

    public override bool CommitsEachSchemaChange => true;

    public override bool IgnoresCase => true;

    public override string SessionIdentity => "(SELECT COALESCE(DATABASE(), ''))";

    public override ServerStatements Server => new MySqlServerStatements();

    public override (string Condition, string Name) AnyTableQuery => ("table_type = 'BASE TABLE' AND table_schema", "table_name");

    public override SqlGuards Guards => new MySqlGuards();

    public override FenceTable Fences(string name, bool isForGroup = false, bool poolKeepsMarks = false) =>
        isForGroup
            ? new MySqlPartitionFenceTable(name) { PoolKeepsMarks = poolKeepsMarks }
            : new MySqlFenceTable(name) { PoolKeepsMarks = poolKeepsMarks };

    public override PartitionStatements Partitions(string fences) => new MySqlPartitionStatements(fences);

    public override PositionTables Positions(string fences) => new MySqlPositionTables(fences);

    public override RecordTable Records(string name) => new MySqlRecordTable(name);

    /// <remarks>Backticks mean the same in every SQL mode. An empty name would be the anonymous user.</remarks>
    public override string QuoteUser(string user)
    {
        int at = user.LastIndexOf('@');
        string[] parts = at < 0 ? [user] : [user[..at], user[(at + 1)..]];
        if (parts.Any(part => part is "" or ['\'' or '`', .., '\'' or '`']))
            throw new ArgumentException($"'{user}' cannot name a user: write user or user@host, without quotes.");
        return string.Join('@', parts.Select(part => $"`{part.Replace("`", "``", StringComparison.Ordinal)}`"));
    }

    public override bool HasBackslashEscapes => true;

    public override string WritingFunctions => """
        SELECT routine_name, routine_definition FROM information_schema.routines
        WHERE routine_type = 'FUNCTION' AND routine_schema <> 'sys' AND sql_data_access NOT IN ('NO SQL', 'READS SQL DATA')
        """;

    public override string Procedures => """
        SELECT routine_name, routine_definition FROM information_schema.routines
        WHERE routine_type = 'PROCEDURE' AND routine_schema = DATABASE()
        """;

    public override bool CatalogTakesSnapshot => true;

    public override Delegate? FindInitializer(DbConnection connection) => MySqlSession.FindInitializer(connection);

    public override string Activities => "MySqlConnector";

    public override bool PrepareStop(bool clearsPools)
    {
        if (clearsPools) Type.GetType("MySqlConnector.MySqlConnection, MySqlConnector")?.GetMethod("ClearAllPools")?.Invoke(null, []);
        return !IsCleaningUp();
    }

    /// <remarks>Only the stack reveals these commands in time.</remarks>
    public override bool IsCleaningUp()
    {
        string stack = Environment.StackTrace;
        return stack.Contains("MySqlConnection.Cancel(", StringComparison.Ordinal)
            || stack.Contains("MySqlConnector.Core.EnlistedTransactionBase.", StringComparison.Ordinal)
            || stack.Contains("RelationalTransaction.RollbackToSavepoint", StringComparison.Ordinal)
            || stack.Contains("MySqlTransaction.ExecuteSavepointAsync(", StringComparison.Ordinal);
    }

    public override bool MatchesConnection(string typeName) => typeName is "MySqlConnection";

    /// <remarks>The drivers leave the port out of the data source.</remarks>
    public override string ServerOf(DbConnection connection)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = connection.ConnectionString };
        return $"{base.ServerOf(connection)}:{(settings.TryGetValue("Port", out object? port) ? port : 3306)}";
    }

    public override bool IsDefaultLevel(IsolationLevel level) => level == IsolationLevel.RepeatableRead;

    public override bool MatchesEntityFramework(string providerName) =>
        providerName.Contains("MySQL", StringComparison.OrdinalIgnoreCase);

    /// <summary>The drivers for MySQL agree only on this way to expose the server's error number.</summary>
    public static int ErrorNumber(DbException exception) =>
        Convert.ToInt32(exception.Data["Server Error Code"], CultureInfo.InvariantCulture);

    public override SqlErrorKind Classify(DbException exception) =>
        ErrorNumber(exception) switch
        {
            1046 => SqlErrorKind.NoDatabase,
            1146 => SqlErrorKind.NoTable,
            1205 or 1317 or 1969 or 3024 => SqlErrorKind.Locked,
            1020 or 1213 or 1412 => SqlErrorKind.Conflict,
            1036 or 1290 or 1792 or 1836 or 1874 => SqlErrorKind.ReadOnly,
            1305 => SqlErrorKind.NotIntact,
            1044 or 1142 or 1143 => SqlErrorKind.Denied,
            _ => SqlErrorKind.Other,
        };

    /// <remarks>Oracle's driver wraps the error of a failed login.</remarks>
    public override bool IsPermanent(DbException exception) =>
        ErrorNumber(exception.InnerException as DbException ?? exception)
            is 1044 or 1045 or 1130 or 1142 or 1143 or 1698 // Access is denied.
            or 1046 or 1049 // There is no such database.
            or 1054 or 1064 or 1103; // The table has other columns, or a name that the server does not accept.

    /// <remarks>
    /// TiDB refuses or ignores LOCK IN SHARE MODE, and its IS_USED_LOCK does not name another session. Vitess, which PlanetScale
    /// runs, shares the sessions of MySQL among its clients, and its KILL takes only the number of a client's connection.
    /// </remarks>
    public override void ThrowIfCannotFence(DbConnection connection)
    {
        if (connection.State != ConnectionState.Open) return;
        string version = connection.ServerVersion;
        if (!Is("-TiDB") && !Is("-Vitess") && !Is("-PlanetScale")) return;
        throw new NotSupportedException(
            $"The server {version} cannot hold a fence, because it lacks the locks and sessions that stop a former leader. "
            + "Use MySQL or MariaDB.");

        bool Is(string product) => version.Contains(product, StringComparison.OrdinalIgnoreCase);
    }

    public override async Task<string?> PrepareAtomicRunAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        await using DbCommand command = connection.CreateCommand();
        command.CommandText = MySqlSettings.ListUnfit(connection.ServerVersion);
        List<(string Name, string Value)> found =
            await command.ReadRowsAsync(row => (row.GetString(0), row.GetString(1)), cancellationToken);
        if (found is []) return null;
        command.CommandText = $"DO 0; SET {string.Join(", ", found.Select(each => $"{each.Name} = NOT @@{each.Name}"))}";
        await command.ExecuteNonQueryAsync(CancellationToken.None);
        return $"DO 0; SET {string.Join(", ", found.Select(each => $"{each.Name} = {each.Value}"))}";
    }

    public override bool CannotEndSession(DbException exception) => ErrorNumber(exception) is 1094 or 1095;

    /// <remarks>Oracle's clone lacks the password of a connection that has been open, and failed logins may lock the account.</remarks>
    public override async Task<DbConnection?> CopyWithoutPoolAsync(DbConnection connection)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = connection.ConnectionString };
        bool showsPassword = settings.ContainsKey("Password") || settings.ContainsKey("Pwd");
        return showsPassword || connection.GetType().Namespace != MySqlPool.OraclesDriver ? await CloneWithoutPoolAsync(connection) : null;
    }

    /// <remarks>A wrong yes would mark each later session of the connection, which then could not return to the pool.</remarks>
    public override bool WasInterrupted(DbConnection connection, DbTransaction transaction) =>
        !(transaction.GetType().Namespace == MySqlPool.OraclesDriver && MySqlSession.HasOraclesEnded(transaction))
        && base.WasInterrupted(connection, transaction);

    public override Func<bool>? WatchLoss(DbConnection connection, DbTransaction? transaction) => connection.GetType().Namespace switch
    {
        _ when transaction is null => null,
        MySqlPool.Connector => () => WasInterrupted(connection, transaction),
        MySqlPool.OraclesDriver => MySqlSession.WatchOracles(connection),
        _ => null,
    };

    public override string Literal(string text) => $"_ascii x'{Convert.ToHexString(Encoding.ASCII.GetBytes(text))}'";

    /// <remarks>
    /// The drivers insert parameters into the statement, and escape them with backslashes. A server with the mode
    /// NO_BACKSLASH_ESCAPES would store those. Hexadecimal digits mean the same in every mode and character set.
    /// </remarks>
    public override object ContentParameter(ReadOnlyMemory<byte> content) => Convert.ToHexString(content.Span);

    public override bool PoolKeepsMarks(DbConnection connection) => MySqlPool.KeepsMarks(connection);

    public override string? FindPoolFix(DbConnection connection) =>
        PoolKeepsMarks(connection) && MySqlSession.Of(connection) is null ? MySqlPool.Fix : null;

    /// <remarks>The script runs each command in a procedure, where only MariaDB can create a trigger.</remarks>
    public override string IdempotentGuardScript(TableGuard guard, IEnumerable<string> contextOptions)
    {
        bool isMariaDb = contextOptions.Any(option => option.Contains("mariadb", StringComparison.OrdinalIgnoreCase));
        if (isMariaDb) return MySqlGuards.CreateInProcedure(guard);
        throw new NotSupportedException(
            $"MySQL cannot create the guard of {guard.Table} in an idempotent script. "
            + "Leave out --idempotent, or use a bundle.");
    }
}
