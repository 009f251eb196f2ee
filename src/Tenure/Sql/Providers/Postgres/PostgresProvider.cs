using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Tenure.Sql;

namespace Tenure;

/// <summary>PostgreSQL, with Npgsql.</summary>
internal sealed class PostgresProvider : SqlProvider
{
    public static readonly PostgresProvider Instance = new();

    public override SqlDialect Dialect => SqlDialect.PostgreSql;

    public override IReadOnlyList<string> Products => ["PostgreSQL"];

    public override IReadOnlyList<string> CommandLineNames => ["postgres"];

    public override string HiddenRowAdvice =>
        "If it exists, row-level security must let this user select and update it.";

    public override bool HasElectionSchema => true;

    public override bool HasLocalSettings => true;

    public override bool CommitsEachStatement => false;

    public override string SessionIdentity => "SELECT concat_ws(' ', current_database(), current_user, current_setting('search_path'))";

    public override ServerStatements Server => new PostgresServerStatements();

    public override (string Condition, string Name) AnyTableQuery => ("cls.relkind IN ('r', 'v', 'm', 'f', 'p')", "cls.relname");

    public override SqlGuards Guards => new PostgresGuards();

    public override FenceTable Fences(string name, bool isForGroup = false, bool poolKeepsMarks = false) =>
        new PostgresFenceTable(name);

    public override PartitionStatements Partitions(string fences) => new PostgresPartitionStatements(fences);

    public override PositionTables Positions(string fences) => new PostgresPositionTables(fences);

    public override bool HasOwnBackend => true;

    public override RecordTable Records(string name) => throw new ArgumentException(
        "For an election on PostgreSQL, call UsePostgres or PostgresElection.Create (package Tenure.Postgres).");

    public override IElectionTables Elections(string? schema, string? table) => new PostgresElectionTables(
        PostgresName.Checked(schema ?? PostgresElectionTables.DefaultSchema, "the schema of elections"),
        PostgresName.Checked(
            table ?? PostgresElectionTables.DefaultTable, "the table of elections", PostgresElectionTables.RecordSuffix));

    public override IEnumerable<string> PrepareSchemas(TenureTables tables, string? user)
    {
        if (tables.ElectionSchema is null)
        {
            PostgresSchemaStatements ofDefault = new(PostgresElectionTables.DefaultSchema);
            string table = tables.ElectionTable ?? PostgresElectionTables.DefaultTable;
            yield return ofDefault.RefuseSecondTable(table);
            yield return ofDefault.RefuseOtherSearchPath(table);
        }

        // The table of fences is written without quotes, so PostgreSQL reads it in lower case.
        string? ofFences = tables.FenceTable.Split('.') is [string named, _] ? named.ToLowerInvariant() : null;
        foreach (string schema in new[] { tables.ElectionSchema, ofFences }.OfType<string>().Distinct())
        {
            PostgresSchemaStatements statements = new(schema);
            yield return statements.Create;
            if (user is not null) yield return statements.Grant(user);
        }
    }

    /// <remarks>Even in quotes, <c>public</c> would grant the privileges to every role.</remarks>
    public override string QuoteUser(string user) => user == "public"
        ? throw new ArgumentException("'public' means every role: name the role of your service.")
        : PostgresName.Quote(PostgresName.Checked(user, "a role"));

    /// <remarks>Native functions, such as generators of ids, are volatile without writing.</remarks>
    public override string WritingFunctions => """
        SELECT CAST(proname AS text), CASE
            WHEN prosrc = '' THEN substring(pg_get_functiondef(pg_proc.oid) FROM 'LANGUAGE.*')
            WHEN lanname IN ('sql', 'plpgsql') THEN prosrc END
        FROM pg_catalog.pg_proc JOIN pg_catalog.pg_language ON pg_language.oid = prolang
        WHERE provolatile = 'v' AND pronamespace <> CAST('pg_catalog' AS regnamespace) AND lanname NOT IN ('c', 'internal')
        """;

    /// <remarks>The statements of one command commit together, and only an explicit transaction can set a savepoint.</remarks>
    public override string AfterEnlistedWrite => "\n;SAVEPOINT tenure;RELEASE tenure";

    /// <remarks>The locks show whether a command of the driver has written in the transaction.</remarks>
    public override (string IsNeededAndSafe, string Begin, string Abort)? RestartAt(IsolationLevel level)
    {
        string? name = level switch
        {
            IsolationLevel.Serializable => "serializable",
            IsolationLevel.RepeatableRead => "repeatable read",
            IsolationLevel.ReadCommitted => "read committed",
            IsolationLevel.ReadUncommitted => "read uncommitted",
            _ => null,
        };
        string isNeededAndSafe = $"""
            SELECT current_setting('transaction_isolation') <> '{name}' AND NOT EXISTS (SELECT FROM pg_locks
                WHERE pid = pg_backend_pid() AND locktype = 'relation' AND mode NOT IN ('AccessShareLock', 'RowShareLock'))
            """;
        return name is null ? null : (isNeededAndSafe, $"ROLLBACK;BEGIN ISOLATION LEVEL {name}", "RELEASE tenure_refused");
    }

    public override bool MatchesConnection(string typeName) => typeName is "NpgsqlConnection";

    public override bool MatchesEntityFramework(string providerName) =>
        providerName.Contains("PostgreSQL", StringComparison.OrdinalIgnoreCase);

    public override SqlErrorKind Classify(DbException exception) => exception.SqlState switch
    {
        "42P01" => SqlErrorKind.NoTable,
        "55P03" => SqlErrorKind.Locked,
        "40001" or "40P01" => SqlErrorKind.Conflict,
        "25P01" or "25P02" or "34000" => SqlErrorKind.NotIntact,
        "25006" => SqlErrorKind.ReadOnly,
        "3F000" => SqlErrorKind.NoDatabase,
        "42501" => SqlErrorKind.Denied,
        "23505" or "42P07" or "42710" => SqlErrorKind.Duplicate,
        _ => SqlErrorKind.Other,
    };

    public override string Literal(string text) =>
        $"E'{text.Replace("%", @"\x25", StringComparison.Ordinal).Replace("@", @"\x40", StringComparison.Ordinal)}'";

    public override bool CannotEndSession(DbException exception) => Classify(exception) == SqlErrorKind.Denied;

    public override bool IsMultiplexed(DbConnection connection) => PostgresPooler.IsMultiplexed(connection);

    /// <remarks>
    /// A copy lacks the certificates of <c>UseRootCertificate</c>, and would trust other servers. Multiplexing needs the pool.
    /// </remarks>
    public override async Task<DbConnection?> CopyWithoutPoolAsync(DbConnection connection)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = connection.ConnectionString };
        string[] pairs =
        [
            .. from string key in settings.Keys
               select $"{key}={settings[key]}".Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant(),
        ];
        bool mayHaveRoots = pairs.Any(pair => pair is "SSLMODE=VERIFYCA" or "SSLMODE=VERIFYFULL")
            && !pairs.Any(pair => pair.StartsWith("ROOTCERTIFICATE=", StringComparison.Ordinal));
        if (mayHaveRoots || IsMultiplexed(connection)) return null;

        // The connection string no longer shows which of several hosts the application has asked for.
        bool hasSeveralHosts = pairs.Any(pair => pair.Split('=') is ["HOST" or "SERVER", var hosts] && hosts.Contains(','));
        return await CloneWithoutPoolAsync(connection, hasSeveralHosts ? ";Target Session Attributes=primary" : "");
    }

    public override bool MayBeBehindPooler(FenceRow row) => PostgresPooler.MayServe(row);

    public override async Task<bool> SharesSessionsAsync(Func<CancellationToken, ValueTask<DbConnection>> open, CancellationToken lost)
    {
        await using DbConnection connection = await open(lost);
        return !await PostgresPooler.KeepsSessionAsync(connection, open, lost);
    }

    public override Action? ExcludeFromPool(DbConnection connection) => NpgsqlPool.Exclude(connection);

    public override bool UnmarksWhenLending(DbConnection connection) => NpgsqlPool.Resets(connection);

    public override Delegate? FindInitializer(DbConnection connection) => NpgsqlPool.FindInitializer(connection);

    public override string Activities => "Npgsql";

    public override bool PrepareStop(bool clearsPools) => NpgsqlPool.TryClearAll(onlyIfPreparing: !clearsPools);

    public override DbException? TransientError(string message, Exception cause) => Type.GetType("Npgsql.NpgsqlException, Npgsql")
        ?.GetConstructor([typeof(string), typeof(Exception)])?.Invoke([message, new TimeoutException(cause.Message, cause)]) as DbException;

    public override void ClearPool(DbConnection connection) => NpgsqlPool.Clear(connection);

    public override Task ReloadTypesAsync(DbConnection connection, CancellationToken cancellationToken) =>
        NpgsqlPool.ReloadTypesAsync(connection, cancellationToken);

    /// <remarks>
    /// Npgsql returns the session to its pool itself, and would return it a second time after a call of Close. With
    /// multiplexing it has no session, and stays open.
    /// </remarks>
    public override void UndoOpen(DbConnection connection)
    {
        if (IsMultiplexed(connection)) connection.Close();
    }

    /// <remarks>
    /// Npgsql's transaction throws once it is disposed, which would cost an exception each time a connection is closed.
    /// </remarks>
    public override bool WasInterrupted(DbConnection connection, DbTransaction transaction) =>
        IsBroken(connection) ?? base.WasInterrupted(connection, transaction);

    public override Func<bool> WatchLoss(DbConnection connection, DbTransaction? transaction) => () => IsBroken(connection) == true;

    /// <remarks>A savepoint fails in an aborted transaction, and Npgsql sends it in the commit's round trip.</remarks>
    public override Task PrepareCommitAsync(DbTransaction transaction) => transaction.SaveAsync("tenure");

    public override bool DefersSavepoints => true;

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Npgsql's own code uses the property.")]
    private static bool? IsBroken(DbConnection connection) =>
        connection.GetType().GetProperty("FullState")?.GetValue(connection) is ConnectionState state
            ? state != ConnectionState.Closed
            : null;
}
