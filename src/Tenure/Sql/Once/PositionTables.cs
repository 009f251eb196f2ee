namespace Tenure;

/// <summary>
/// The two tables beside a table of fences, and all statements on them. One has the positions of each election: the last
/// tick of its job, and the last number of its log. The other has the entries of the logs.
/// </summary>
/// <remarks>
/// A fenced transaction locks the fence's row for sharing, so it cannot change that row. It locks a position exclusively,
/// until it ends. So the transactions that advance one position commit in the order of their values. The first of them
/// inserts the row, because provisioning would otherwise wait for a running job.
/// </remarks>
/// <param name="fences">The name of the table of fences.</param>
internal abstract class PositionTables(string fences)
{
    /// <summary>The kind of the position whose number is a tick's time, in milliseconds since 1970 in UTC.</summary>
    public const string TickKind = "tick";

    /// <summary>The kind of the position whose number identifies the last tick's transaction: see <see cref="TickClaim"/>.</summary>
    public const string TransactionKind = "transaction";

    /// <summary>The kind of the position whose number is that of the log's last entry.</summary>
    public const string LogKind = "log";

    /// <summary>The kind of the row in which an operator confirms that a past tick has had no effect.</summary>
    public const string MissingKind = "missing";

    /// <summary>The kind of the row that keeps a commit which a repair has taken out of the history. A kind has 16 characters.</summary>
    public static string EarlyKind(long tick) => $"e.{tick & 0xFFFF_FFFF_FFFF:x}";

    protected const string Savepoint = "tenure_log";

    /// <summary>PostgreSQL truncates a name to 63 characters, which must not remove the suffix.</summary>
    private const int MaxPrefixLength = 54;

    public string PositionName { get; } = WithSuffix(fences, "_position");

    public string LogName { get; } = WithSuffix(fences, "_log");

    /// <summary>Creates the tables that do not exist.</summary>
    public abstract string Create { get; }

    /// <summary>Adds <c>@step</c> to a position, or inserts it as <c>@first</c>. Locks it until the transaction ends.</summary>
    public abstract string Advance { get; }

    /// <summary><see cref="Advance"/>, and then <see cref="Read"/>.</summary>
    public virtual string AdvanceAndRead => $"{Advance};\n{Read}";

    /// <summary>
    /// Locks the <see cref="ClaimRows"/> in their order, and inserts those that are missing. Selects the columns of
    /// <see cref="Read"/> and the kind.
    /// </summary>
    public virtual string LockClaim => field ??= $"""
        INSERT INTO {PositionName} AS present {Values(ClaimRows)}
        ON CONFLICT (scope, kind) DO UPDATE SET number = present.number{AndReadClaim}
        """;

    /// <summary>
    /// <see cref="LockClaim"/> for a transaction that has had its snapshot since it began, and must begin again if that lacks
    /// the last tick. Null if the same statement notices that.
    /// </summary>
    public virtual string? LockClaimInSnapshot => null;

    /// <summary>Whether <see cref="LockClaim"/> can select older values than those of the rows that it has locked.</summary>
    public virtual bool MayReadOldSnapshot => true;

    /// <summary>Changes no row if the transaction's snapshot has an older position than the locked row.</summary>
    public virtual string Replace => $"UPDATE {PositionName} SET number = @next WHERE {IsPosition} AND number = @seen";

    /// <summary><see cref="Replace"/>, with the settings <c>@session</c> that a work may have changed since.</summary>
    public virtual string ReplaceAfterWork => Replace;

    public string ReadAll => $"SELECT kind, number FROM {PositionName} WHERE {IsElection}";

    /// <summary><see cref="ReadAll"/> outside a transaction, in a form that no proxy sends to a replica.</summary>
    public virtual string ReadAllAsWriter => ReadAll;

    /// <summary><see cref="ReadAll"/> after a lock, without taking the work's snapshot; null if the same statement serves.</summary>
    public virtual string? ReadAllAfterLock => null;

    /// <summary>Reads the row <c>@kind</c> after its writer has ended; null if <see cref="ReadAllAsWriter"/> sees only commits.</summary>
    public virtual string? ReadCommitted => null;

    public virtual string ReadLatest => $"{ReadAll} AND kind IN ('{TickKind}', '{TransactionKind}')";

    /// <summary>Precedes the work of a tick; null if the driver notices every end of a transaction.</summary>
    public virtual string? BeginEffect => "SAVEPOINT tenure_tick";

    /// <summary>Fails like <see cref="EndEffect"/>, but changes nothing; null if no statement does that.</summary>
    public virtual string? RequireEffect => null;

    /// <summary>Advances the log's position, inserts an entry there, and selects its number.</summary>
    public virtual string Append => $"{Advance};\n{InsertEntry};\n{Read}";

    /// <summary>
    /// Reverts a part of <see cref="Append"/>, which would leave a gap if the caller catches the error and commits. Null if
    /// an error aborts the transaction.
    /// </summary>
    public virtual string? UndoAppend => null;

    public virtual string ReadEntries =>
        $"SELECT number, content FROM {LogName} WHERE {IsElection} AND number > @after ORDER BY number LIMIT @count";

    /// <summary>Selects the numbers of the oldest and the newest entry; both are 0 in an empty log.</summary>
    public string ReadEnds => $"SELECT {End("min")}, {End("max")}";

    /// <remarks>
    /// Unless the range starts exactly at an entry, InnoDB also locks the gap before it, where another election appends.
    /// </remarks>
    public string Trim => $"DELETE FROM {LogName} WHERE {IsElection} AND number BETWEEN @first AND @last";

    /// <summary>Selects the session's user as GRANT expects it; null if the database has no users.</summary>
    public virtual string? CurrentUser => null;

    protected abstract string Now { get; }

    /// <summary>A further column with the session's settings that decide which table a name means.</summary>
    protected virtual string AndSession => ", NULL";

    protected virtual string IsElection => "scope = @scope";

    protected string IsPosition => $"{IsElection} AND kind = @kind";

    /// <summary>Selects a position, and the database's time in seconds since 1970.</summary>
    protected string Read => $"SELECT number, {Now}{AndSession} FROM {PositionName} WHERE {IsPosition}";

    protected virtual string InsertEntry =>
        $"INSERT INTO {LogName} (scope, number, content) SELECT scope, number, @content FROM {PositionName} WHERE {IsPosition}";

    /// <summary><see cref="Advance"/> on PostgreSQL and SQLite.</summary>
    protected string Upsert => $"""
        INSERT INTO {PositionName} AS present (scope, kind, number) VALUES (@scope, @kind, @first)
        ON CONFLICT (scope, kind) DO UPDATE SET number = present.number + @step
        """;

    /// <summary>The rows that each tick locks, with the numbers of a job that has none. All versions lock them in this order.</summary>
    protected static (string Kind, string Number)[] ClaimRows =>
        [($"'{TickKind}'", "@first"), ($"'{TransactionKind}'", "0"), ($"'{CommitRing.HeadKind}'", "0")];

    /// <summary>Ends <see cref="LockClaim"/>.</summary>
    protected virtual string AndReadClaim => string.Concat(ClaimRows.Select(row => $";\n{ReadClaimRow(row.Kind)}"));

    /// <summary>Sets rows of different kinds, or inserts them. Each kind and number is an expression.</summary>
    public virtual string Put(IEnumerable<(string Kind, string Number)> rows) => $"""
        INSERT INTO {PositionName} {Values(rows)}
        ON CONFLICT (scope, kind) DO UPDATE SET number = excluded.number
        """;

    /// <summary>Follows the work of a tick, and fails unless the transaction is still that of <see cref="BeginEffect"/>.</summary>
    /// <param name="session">The value of <see cref="AndSession"/> before the work; empty if there is none.</param>
    public virtual string? EndEffect(string session) => "RELEASE SAVEPOINT tenure_tick";

    public string Grant(string user) =>
        $"GRANT SELECT, INSERT, UPDATE ON {PositionName} TO {user}; GRANT SELECT, INSERT, DELETE ON {LogName} TO {user}";

    /// <summary>Undoes the USE of a work that has failed, which no rollback does; null if the database needs no such statement.</summary>
    /// <param name="session">The value of <see cref="AndSession"/> before the work.</param>
    public virtual string? RestoreDatabase(string session) => null;

    protected static string Values(IEnumerable<(string Kind, string Number)> rows) =>
        $"(scope, kind, number) VALUES {string.Join(", ", rows.Select(row => $"(@scope, {row.Kind}, {row.Number})"))}";

    /// <summary>A query for several kinds could scan a range, and at <c>Serializable</c> lock the rows of other jobs.</summary>
    protected string ReadClaimRow(string kind) =>
        $"SELECT number, {Now}{AndSession}, kind FROM {PositionName} WHERE {IsElection} AND kind = {kind}";

    private string End(string function) => $"coalesce((SELECT {function}(number) FROM {LogName} WHERE {IsElection}), 0)";

    private static string WithSuffix(string table, string suffix) =>
        table[..Math.Min(table.Length, table.IndexOf('.', StringComparison.Ordinal) + 1 + MaxPrefixLength)] + suffix;
}
