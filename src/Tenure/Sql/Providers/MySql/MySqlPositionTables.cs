namespace Tenure;

/// <summary>The positions and logs on MariaDB and MySQL.</summary>
/// <remarks>A read in a work's transaction locks, so that it takes no snapshot: see <see cref="MySqlFenceTable.Lock"/>.</remarks>
internal sealed class MySqlPositionTables(string fences) : PositionTables(fences)
{
    /// <remarks>
    /// Each statement commits. A snapshot cannot use a table that is newer, so one that sees the positions must see the log.
    /// </remarks>
    public override string Create => $"""
        CREATE TABLE IF NOT EXISTS {LogName} (
            scope varchar({FenceTable.MaxScopeLength}), number bigint, content mediumblob NOT NULL, PRIMARY KEY (scope, number)
        ) {MySqlFenceTable.TableOptions};
        CREATE TABLE IF NOT EXISTS {PositionName} (
            scope varchar({FenceTable.MaxScopeLength}), kind varchar(16), number bigint NOT NULL, PRIMARY KEY (scope, kind)
        ) {MySqlFenceTable.TableOptions}
        """;

    public override string Advance =>
        $"INSERT INTO {PositionName} (scope, kind, number) VALUES (@scope, @kind, @first) ON DUPLICATE KEY UPDATE number = number + @step";

    public override string AdvanceAndRead => $"{Advance};\n{Read} FOR UPDATE";

    public override string ReadAllAsWriter => $"({ReadAll})";

    public override string ReadAllAfterLock => $"{ReadAll} LOCK IN SHARE MODE";

    public override string ReadCommitted => $"({ReadAll} AND kind = @kind LOCK IN SHARE MODE)";

    /// <remarks>A proxy sends a statement that begins with SELECT to a replica, whose lag would look like a restore.</remarks>
    public override string ReadLatest => $"({base.ReadLatest})";

    public override string LockClaim =>
        field ??= $"{UpsertClaim};\n{string.Join("\nUNION ALL ", ClaimRows.Select(row => $"({ReadClaimRow(row.Kind)} FOR UPDATE)"))}";

    /// <remarks>A locking read returns the newest row, or fails if the server forbids that.</remarks>
    public override bool MayReadOldSnapshot => false;

    public override string LockClaimInSnapshot => UpsertClaim + AndReadClaim;

    /// <remarks>
    /// The rollback fails if a deadlock or TRUNCATE has ended the transaction. Each statement would then commit by itself.
    /// </remarks>
    public override string Append => $"""
        SAVEPOINT {Savepoint}; ROLLBACK TO SAVEPOINT {Savepoint};
        {Advance};
        {InsertEntry};
        RELEASE SAVEPOINT {Savepoint};
        {Read} FOR UPDATE
        """;

    public override string UndoAppend => $"ROLLBACK TO SAVEPOINT {Savepoint}; RELEASE SAVEPOINT {Savepoint}";

    public override string CurrentUser =>
        "SELECT CONCAT(QUOTE(LEFT(CURRENT_USER(), CHAR_LENGTH(CURRENT_USER()) - LOCATE('@', REVERSE(CURRENT_USER())))), "
        + "'@', QUOTE(SUBSTRING_INDEX(CURRENT_USER(), '@', -1)))";

    protected override string Now => "UNIX_TIMESTAMP()";

    /// <remarks>In a union, MySQL would cut the name off after 34 characters.</remarks>
    protected override string AndSession => ", CAST(DATABASE() AS char(64))";

    /// <remarks>In MariaDB's mode EMPTY_STRING_IS_NULL, empty content arrives as null.</remarks>
    protected override string InsertEntry =>
        $"INSERT INTO {LogName} (scope, number, content) "
        + $"SELECT scope, number, COALESCE(UNHEX(@content), x'') FROM {PositionName} WHERE {IsPosition}";

    private string UpsertClaim => $"INSERT INTO {PositionName} {Values(ClaimRows)} ON DUPLICATE KEY UPDATE number = number";

    /// <remarks>MySQL deprecates the function VALUES, and MariaDB lacks its successor.</remarks>
    public override string Put(IEnumerable<(string Kind, string Number)> rows)
    {
        (string Kind, string Number)[] all = [.. rows];
        string number = all is [var only]
            ? only.Number
            : $"CASE kind {string.Join(' ', all.Select(row => $"WHEN {row.Kind} THEN {row.Number}"))} END";
        return $"INSERT INTO {PositionName} {Values(all)}\nON DUPLICATE KEY UPDATE number = {number}";
    }

    /// <remarks>Oracle's driver does not notice USE, so this cannot wait for a sign of one.</remarks>
    public override string? EndEffect(string session) =>
        session is "" ? base.EndEffect(session) : $"{base.EndEffect(session)}; {Use(session)}";

    public override string RestoreDatabase(string session) => $"DO 0; {Use(session)}";

    private static string Use(string database) => $"USE `{database.Replace("`", "``", StringComparison.Ordinal)}`";
}
