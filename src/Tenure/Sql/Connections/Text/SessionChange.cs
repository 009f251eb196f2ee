using System.Text.RegularExpressions;

namespace Tenure;

internal enum SessionChangeKind
{
    /// <summary>Concerns each later statement, until another one with this name replaces it.</summary>
    Setting,

    /// <summary>Restores the default of a setting.</summary>
    Reset,

    /// <summary>A setting that concerns only the statements that name it.</summary>
    Variable,

    /// <summary>A temporary table, a cursor, a prepared statement or a lock. It concerns only the statements that name it.</summary>
    Creation,

    /// <summary>Undoes a <see cref="Creation"/>.</summary>
    Removal,

    /// <summary>Sets the properties of the present transaction.</summary>
    Transaction,

    /// <summary>Chooses the database with this name.</summary>
    Database,

    Unknown,
}

/// <summary>What a statement leaves in its session. Only those on a short list are known to leave nothing.</summary>
/// <param name="Kind">How it concerns later statements.</param>
/// <param name="Name">Identifies the setting or the object, without regard to case.</param>
/// <param name="IsLocal">Whether it ends with its transaction.</param>
internal sealed partial record SessionChange(SessionChangeKind Kind, string Name, bool IsLocal)
{
    private const RegexOptions Sql = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace
        | RegexOptions.ExplicitCapture | RegexOptions.Singleline;

    private const string Object = @"(IF\s+(NOT\s+)?EXISTS\s+)? (\w+\s*\.\s*)? (?<name>\w+)";

    /// <param name="statement">One of <see cref="StatementText.StatementsOf"/>.</param>
    /// <param name="text">The whole command, with its strings.</param>
    /// <param name="hasLocalSettings">Whether <c>SET LOCAL</c> ends with its transaction.</param>
    public static IEnumerable<SessionChange> In(string statement, string text, bool hasLocalSettings)
    {
        if ((Ordinary().IsMatch(statement) && !Doubtful().IsMatch(statement)) || Harmless().IsMatch(statement)) return [];
        if (OfTransaction().Match(statement) is { Success: true } properties)
            return [new(properties.Groups["present"].Success ? SessionChangeKind.Transaction : SessionChangeKind.Unknown, "", false)];
        bool isLocal = Local().IsMatch(statement) || (hasLocalSettings && SetLocal().IsMatch(statement));
        List<SessionChange> found =
        [
            .. Named(Variable(), SessionChangeKind.Variable), .. Named(Creation(), SessionChangeKind.Creation),
            .. Named(Removal(), SessionChangeKind.Removal),
            .. Named(Setting(), ToDefault().IsMatch(statement) ? SessionChangeKind.Reset : SessionChangeKind.Setting),
        ];
        if (SetConfig().IsMatch(statement)) found.AddRange(Named(SetConfig(), SessionChangeKind.Setting, text));
        found.AddRange(Named(Use(), SessionChangeKind.Database));
        return found is [] && !Ordinary().IsMatch(statement) ? [new(SessionChangeKind.Unknown, "", false)] : found;

        IEnumerable<SessionChange> Named(Regex pattern, SessionChangeKind kind, string? within = null) =>
            from match in pattern.Matches(within ?? statement)
            from name in match.Groups["name"].Captures
            select new SessionChange(kind, StatementText.NameOf(name.Value), isLocal);
    }

    public static IEnumerable<string> VariablesIn(string statement) =>
        Mention().Matches(statement).Select(each => StatementText.NameOf(each.Value));

    /// <summary>Whether a statement does nothing but change settings or variables.</summary>
    public static bool OnlySets(string statement) => StartOfSetting().IsMatch(statement);

    [GeneratedRegex(
        """
        ^[\s(]*(SELECT|WITH|VALUES|TABLE|INSERT|UPDATE|DELETE|MERGE|REPLACE|TRUNCATE|CALL|DO|EXECUTE|FETCH|MOVE|COPY|LOCK|NOTIFY|SIGNAL
        |LOAD\s+(DATA|XML)|SHOW|DESC|DESCRIBE|EXPLAIN|ANALYZE|CHECKSUM
        |CREATE|ALTER|DROP|COMMENT|GRANT|REVOKE|REFRESH|REINDEX|CLUSTER|BEGIN|END)\b
        """,
        Sql)]
    private static partial Regex Ordinary();

    /// <summary>It spares most statements all other patterns.</summary>
    [GeneratedRegex(@"TEMP | DROP | LOCK | set_config | total_changes | := | INTO\s*@", Sql)]
    private static partial Regex Doubtful();

    /// <summary>Pomelo begins a save with the first. These pragmas read, or change the database itself.</summary>
    [GeneratedRegex(
        """
        ^SET\s+(autocommit\s*=\s*(1|ON)\z | (STATEMENT|GLOBAL)\b)
        | ^PRAGMA\s+(\w+\.)? ((?!wal_checkpoint)\w+\z | \w+_(x?info|list|check)\b | (user_version|application_id|optimize)\b)
        """,
        Sql)]
    private static partial Regex Harmless();

    /// <summary>The level of a session would not apply to a transaction that has begun. Its count of changes includes Tenure's.</summary>
    [GeneratedRegex(
        """
        ^SET\s+((LOCAL\s+)?(?<present>TRANSACTION)\b | .*(\bTRANSACTION|(transaction|\btx)_(isolation|read_only))\b)
        | \btotal_changes\s*\(
        """,
        Sql)]
    private static partial Regex OfTransaction();

    [GeneratedRegex(
        """
        ^(SET|RESET(?!\s+ALL))\s+ (((SESSION|LOCAL)\s+|@@(SESSION\.)?)? (?<name>[\w.]+))?
            ((?>[^,]*), (\s*((SESSION|LOCAL)\s+|@@(SESSION\.)?)? (?<name>\w+)\s*:?=)?)*
        | ^PRAGMA\s+(?<name>defer_foreign_keys)
        """,
        Sql)]
    private static partial Regex Setting();

    [GeneratedRegex(@"\bset_config\s*\(\s*(?<name>[^,]*)", Sql)]
    private static partial Regex SetConfig();

    [GeneratedRegex(@"^RESET\b | ^[^,]*\bDEFAULT\z", Sql)]
    private static partial Regex ToDefault();

    [GeneratedRegex(
        @"(?<!@)@(?<name>\w+)\s*:= | (^SET|,)\s*@(?<name>\w+)\s*=(?<=^SET\s.*) | \bINTO(\s*,?\s*@(?<name>\w+))+", Sql)]
    private static partial Regex Variable();

    /// <summary>All locks have one name, because their keys are usually parameters.</summary>
    [GeneratedRegex(
        $"""
        \b(TEMP|TEMPORARY)\s+(TABLE|VIEW|SEQUENCE|TRIGGER)\s+{Object} | \bINTO\s+(TEMP|TEMPORARY)\s+(?!TABLE\b){Object}
        | ^CREATE\s+TABLE\s+(?=(pg_)?temp\.){Object} | ^(PREPARE|DECLARE)\s+{Object}
        | \b(pg_(try_)?advisory|GET)_(?<name>lock)(_shared)?\s*\(
        """,
        Sql)]
    private static partial Regex Creation();

    [GeneratedRegex(
        $"""
        ^(DROP\s+(TEMPORARY\s+)?(TABLE|VIEW|SEQUENCE|TRIGGER|PREPARE) | DEALLOCATE(\s+PREPARE)? | CLOSE)\s+{Object}(\s*,\s*{Object})*
        | \b(pg_advisory_un|RELEASE_)(?<name>lock)(_shared|_all)?\s*\(
        """,
        Sql)]
    private static partial Regex Removal();

    [GeneratedRegex(
        """
        ^(SET\s+CONSTRAINTS|PRAGMA|DECLARE(?!.*\bWITH\s+HOLD))\b | \bON\s+COMMIT\s+DROP\b
        | ^(?=.*\bset_config\b)(?!.*,\s*false\s*\)).*,\s*true\s*\)
        """,
        Sql)]
    private static partial Regex Local();

    [GeneratedRegex(@"(?<=(?<!@)@)\w+", Sql)]
    private static partial Regex Mention();

    [GeneratedRegex(@"^USE\s+(?<name>\w+)\z", Sql)]
    private static partial Regex Use();

    [GeneratedRegex(@"^SET\s+LOCAL\b", Sql)]
    private static partial Regex SetLocal();

    [GeneratedRegex(@"^(SET|RESET|PRAGMA|SELECT\s+(pg_catalog\.)?set_config)\b", Sql)]
    private static partial Regex StartOfSetting();
}
