using System.Data.Common;

namespace Tenure;

/// <summary>Guards on MariaDB and MySQL, where a session shows its token by the marks of <see cref="MySqlFenceTable"/>.</summary>
/// <remarks>
/// A mark outlasts its transaction, so the trigger locks the fence's row again, and compares the token. It does so only in a
/// session with the election's mark, which the next leader can end. Variables of the session are in executable comments,
/// because the drivers would take them for parameters.
/// </remarks>
internal sealed partial class MySqlGuards : SqlGuards
{
    /// <summary>The partition or job that the session has shown last. It only saves a search among all partitions.</summary>
    public const string Hint = "/*! @tenure_partition */";

    /// <summary>The key of the membership of the job that the session has shown last. The guard still looks it up.</summary>
    public const string Membership = "/*! @tenure_membership */";

    /// <summary>Says that the session has used a partition's condition, which cannot set <see cref="Hint"/>.</summary>
    public const string PartitionConditionMark = "CONCAT('tenure.condition.', CONNECTION_ID())";

    private const string Bypass = "/*! @tenure_bypass */";
    private const int MaxMessageLength = 128;
    private const int NoRightToTriggers = 1227;
    private const int NoSuchTrigger = 1360;

    public override string BeginBypass => $"SET {Bypass} = 1;";

    public override string EndBypass => $"SET {Bypass} = NULL;";

    /// <remarks>
    /// MariaDB never stores the semicolon, and would open a file for each table. The parenthesis keeps ProxySQL from
    /// sending the query to a replica.
    /// </remarks>
    public override string ListSpoiled => """
        (SELECT CAST(GROUP_CONCAT(DISTINCT event_object_table ORDER BY event_object_table SEPARATOR ', ') AS char)
        FROM information_schema.triggers WHERE event_object_schema = DATABASE() /*M! AND FALSE */
            AND LEFT(trigger_name, 7) = 'tenure_' AND RIGHT(action_statement, 4) = 'END;')
        """;

    public override string Create(TableGuard guard) => Lines(Statements(guard).Select(statement => $"{statement};"));

    /// <remarks>The client would end a trigger at its first semicolon.</remarks>
    public override string CreateInClient(TableGuard guard) =>
        Lines(["DELIMITER //", .. Statements(guard).Select(statement => $"{statement}//"), "DELIMITER ;"]);

    public override string Drop(string table) => Lines(TableGuard.AllEvents.Concat(TableGuard.AllEvents.Select(Interim))
        .Select(purpose => $"{DropTrigger(table, purpose)};"));

    public override string FindTable(TableGuard guard) => Lines([
        $"SELECT 1 FROM information_schema.tables WHERE {MySqlCatalog.Is(guard.Table)} AND table_type <> 'VIEW'",
        .. guard.Columns.Select(column => "AND EXISTS (SELECT 1 FROM information_schema.columns "
            + $"WHERE {MySqlCatalog.Is(guard.Table)} AND column_name = {MySqlCatalog.Text(column)})")]);

    public override string FindWithoutRollback(string table) =>
        $"{MySqlCatalog.WithoutRollback} {MySqlCatalog.Is(table)}";

    /// <remarks>A trigger keeps its name when its table is renamed, and another table may take that place.</remarks>
    public override string Find(TableGuard guard, string change) =>
        $"{FindOnAnyTable(guard, change)} AND event_object_table = {MySqlCatalog.NameOf(guard.Table)}";

    /// <summary><see cref="Create"/>, for the body of a procedure. Only MariaDB can create a trigger there.</summary>
    public static string CreateInProcedure(TableGuard guard) =>
        Lines(Statements(guard).Select(statement => $"EXECUTE IMMEDIATE {Quote(statement)};"));

    /// <remarks>
    /// The information schema hides a trigger from a user who may not create it (MySQL), or may not write its table
    /// (MariaDB). The error of SHOW reveals whether it exists.
    /// </remarks>
    protected override async Task<bool> IsHiddenAsync(TableGuard guard, string change, Func<string, Task<bool>> hasRow)
    {
        try
        {
            await hasRow($"SHOW CREATE TRIGGER {Trigger(guard.Table, change)}");
            return false;
        }
        catch (DbException exception) when (MySqlProvider.ErrorNumber(exception) is NoSuchTrigger or NoRightToTriggers)
        {
            bool exists = MySqlProvider.ErrorNumber(exception) == NoRightToTriggers;
            return exists && !await hasRow(FindOnAnyTable(guard, change));
        }
    }

    private static string FindOnAnyTable(TableGuard guard, string change) => $"""
        SELECT 1 FROM information_schema.triggers WHERE event_object_schema = {MySqlCatalog.SchemaOf(guard.Table)}
            AND trigger_name = '{SqlName.Parse(guard.Table).Trigger(change)}'
        """;

    /// <remarks>Each statement commits, so a copy guards the table while a trigger is replaced.</remarks>
    private static IEnumerable<string> Statements(TableGuard guard)
    {
        if (guard.Columns.Any()) yield return RequireRollback(guard.Table);
        foreach (string change in TableGuard.AllEvents)
        {
            foreach (string purpose in (string[])[Interim(change), change])
            {
                yield return DropTrigger(guard.Table, purpose);
                if (guard.Events.Contains(change)) yield return CreateTrigger(guard, change, purpose);
            }

            yield return DropTrigger(guard.Table, Interim(change));
        }
    }

    /// <remarks>Outside a procedure, MySQL has no conditional SIGNAL. The error for a wrong mode quotes it.</remarks>
    private static string RequireRollback(string table) => $"""
        SET sql_mode = IF(EXISTS ({MySqlCatalog.WithoutRollback} {MySqlCatalog.Is(table)}),
            {MySqlCatalog.Text($"The guard of {table} needs ENGINE = InnoDB")}, @@sql_mode)
        """;

    /// <summary>A trigger's name has room for only one more character.</summary>
    private static string Interim(string change) => $"{change}2";

    private static string DropTrigger(string table, string purpose) =>
        $"DROP TRIGGER IF EXISTS {Trigger(table, purpose)}";

    /// <summary>Another trigger may set a partition column, so its value is known only after the change.</summary>
    private static string Timing(TableGuard guard, string change) =>
        guard.Columns.Any() && change != "DELETE" ? "AFTER" : "BEFORE";

    /// <remarks>
    /// Without the label at the end, MySQL would store the semicolon after the statement, and a dump with it cannot be
    /// loaded. The searches come last, because they read without a lock, which fixes the transaction's snapshot.
    /// </remarks>
    private static string CreateTrigger(TableGuard guard, string change, string purpose) => $"""
        CREATE TRIGGER {Trigger(guard.Table, purpose)} {Timing(guard, change)} {change}
        ON {guard.Table} FOR EACH ROW guard: BEGIN
        DECLARE wanted, present text CHARACTER SET ascii COLLATE ascii_bin;
        DECLARE rest blob;
        IF {Bypass} = 1 THEN LEAVE guard; END IF;
        IF IS_USED_LOCK({MySqlPool.UnresetMark}) THEN {Signal($"{SqlName.Parse(guard.Table).Text} is guarded: {MySqlPool.Fix}")} END IF;
        {Lines(guard.Writers.Select(writer => Accept(guard.Fences, writer, change)))}
        {Lines(guard.MembershipPrefixes.Select(prefix => AcceptJob(guard.Fences, prefix)))}
        {Lines(guard.Writers.Select(writer => Search(guard.Fences, writer)).OfType<string>())}
        {Signal(guard.Refusal)}
        END guard
        """;

    /// <summary>Leaves the trigger if the session has shown a present token of the writer.</summary>
    private static string Accept(string fences, GuardWriter writer, string change) => writer switch
    {
        { IsGroup: false } => $"SET wanted = '{writer.Key}';\n{AcceptWanted(fences)}",
        { Column: { } column } => $"{WantPartitionOfRow(writer.Key, SqlName.Parse(column).Written, change)}\n{AcceptWanted(fences)}",
        _ => $"""
            SET wanted = IF(LEFT({Hint}, {writer.Key.Length}) = CAST('{writer.Key}' AS binary), {Hint}, '#');
            {AcceptWanted(fences)}
            """,
    };

    /// <summary>Leaves the trigger if the session's latest transaction has shown the present token of a job of the set.</summary>
    /// <remarks>
    /// The read takes a lock only to leave the snapshot open, and no raise changes a membership's row. But the lock of a missing
    /// row would keep new jobs from adding theirs, so the session says which membership it has.
    /// </remarks>
    private static string AcceptJob(string fences, string prefix) => $"""
        SET wanted = CONCAT('{prefix}', CONVERT({Hint} USING ascii));
        IF CAST({Membership} AS binary) = CAST(wanted AS binary) THEN
        {AcceptMember(fences, prefix, " LOCK IN SHARE MODE")}
        END IF;
        """;

    private static string AcceptMember(string fences, string prefix, string locking) => $"""
        SELECT IF(COUNT(*) > 0, SUBSTRING(wanted, {prefix.Length + 1}), '#') INTO wanted FROM {fences} WHERE scope = wanted{locking};
        {AcceptWanted(fences)}
        """;

    /// <summary>Finds the partition or job of a condition, which sets no hint. Null if the row names its partition.</summary>
    /// <remarks>
    /// A lock on all these rows would delay the takeovers of other owners. Some settings make the server take it anyway, so
    /// the search runs only in a session that has shown some partition's or job's token.
    /// </remarks>
    private static string? Search(string fences, GuardWriter writer) => writer switch
    {
        { IsGroup: false } => SearchJobs(fences, FenceRow.MembershipPrefix(writer.Name)),
        { Column: null } => SearchPartitions(fences, writer.Key),
        _ => null,
    };

    private static string SearchPartitions(string fences, string prefix) => $"""
        IF /*! @tenure_token */ IS NOT NULL OR IS_USED_LOCK({PartitionConditionMark}) THEN
        SELECT COALESCE(MAX(scope), '#') INTO wanted FROM {fences}
        WHERE scope BETWEEN '{prefix}' AND CONCAT(_ascii '{prefix}', _ascii x'7F') AND {HasMark("COALESCE(token, '#')")};
        IF wanted <> '#' THEN SET {Hint} = wanted; END IF;
        {AcceptWanted(fences)}
        END IF;
        """;

    /// <remarks>The first part is for a job that has moved to another set, and for a version that names no membership.</remarks>
    private static string SearchJobs(string fences, string prefix) => $"""
        IF /*! @tenure_token */ IS NOT NULL THEN
        SET wanted = CONCAT('{prefix}', CONVERT({Hint} USING ascii));
        {AcceptMember(fences, prefix, locking: "")}
        END IF;
        IF IS_USED_LOCK({PartitionConditionMark}) THEN
        SELECT COALESCE(MAX(job.scope), '#') INTO wanted FROM {fences} AS membership
            STRAIGHT_JOIN {fences} AS job ON job.scope = SUBSTRING(membership.scope, {prefix.Length + 1})
            WHERE membership.scope BETWEEN '{prefix}' AND CONCAT(_ascii '{prefix}', _ascii x'7F')
                AND {HasMark("COALESCE(job.token, '#')")};
        {AcceptWanted(fences)}
        END IF;
        """;

    /// <remarks>MySQL refuses null as the name of a lock, so <c>#</c> represents a missing scope or token.</remarks>
    private static string AcceptWanted(string fences) => $"""
        IF {HasMark(MySqlFenceTable.Election(fences, "wanted"))}
            OR {HasMark(MySqlPartitionFenceTable.ConditionMark(fences, "wanted"))} THEN
            SELECT COALESCE(MAX(token), '#') INTO present FROM {fences}
            WHERE scope = wanted AND format = {FenceRow.CurrentFormat} AND INSTR(token, CONCAT(scope, '#', number, x'40')) = 1 LOCK IN SHARE MODE;
            IF {HasMark("present")} THEN LEAVE guard; END IF;
        END IF;
        """;

    /// <summary>Percent-encodes the row's partition. A row that moves to another partition belongs to none.</summary>
    private static string WantPartitionOfRow(string prefix, string column, string change)
    {
        string before = Bytes(change == "INSERT" ? "NEW" : "OLD"), after = Bytes(change == "DELETE" ? "OLD" : "NEW");
        return $"""
            SET wanted = '{prefix}', rest = IF({before} = {after}, {after}, NULL);
            WHILE LENGTH(rest) > 0 DO
                SET wanted = CONCAT(wanted, IF(
                        ASCII(rest) IN (45, 46, 95, 126) OR ASCII(rest) BETWEEN 48 AND 57 OR (ASCII(rest) | 32) BETWEEN 97 AND 122,
                        LEFT(rest, 1), CONCAT('%', HEX(LEFT(rest, 1))))),
                    rest = SUBSTRING(rest, 2);
            END WHILE;
            """;

        string Bytes(string row) => $"CAST(CONVERT({row}.{column} USING utf8mb4) AS binary)";
    }

    private static string HasMark(string text) => $"IS_USED_LOCK({MySqlFenceTable.Mark(text, "CONNECTION_ID()")})";

    /// <remarks>A message cannot have characters outside the basic plane, and the SQL mode decides what a backslash means.</remarks>
    private static string Signal(string message)
    {
        if (message.Length > MaxMessageLength) message = message.Replace(TableGuard.Fix, "Write in its work.", StringComparison.Ordinal);
        IEnumerable<char> text = message.Take(MaxMessageLength).Select(letter => char.IsSurrogate(letter) || letter == '\\' ? '?' : letter);
        return $"SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = {Quote(string.Concat(text))};";
    }

    private static string Trigger(string table, string change)
    {
        SqlName name = SqlName.Parse(table);
        return name.Schema + name.Trigger(change);
    }
}
