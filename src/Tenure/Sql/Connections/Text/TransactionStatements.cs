using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>Finds raw SQL that controls transactions itself, and would give a wrong result inside a fenced one.</summary>
/// <remarks>The parameter <c>code</c> is the result of <see cref="StatementText.CodeOf"/>.</remarks>
internal static partial class TransactionStatements
{
    private const RegexOptions Sql = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace;

    /// <summary>The start of a statement, also in one of MySQL's executable comments.</summary>
    private const string Start = @"(^|;)\s*(/\*M?!\d*\s*)?";

    /// <summary>Returns why a command cannot have a fenced transaction of its own, and what to do instead; null if it can.</summary>
    public static string? FindUnfit(string code)
    {
        // The command's transaction would end this one at once, so a later ROLLBACK would undo nothing.
        if (Begin().Matches(code) is [.., Match last] && !AnyEnd().IsMatch(code, last.Index))
            return "a BEGIN without its end, because each fenced command commits by itself. Use BeginTransaction";
        if (HasSavepoint(code) && !Begin().IsMatch(code)) return $"{StatementText.Quote(code)} by itself. Use BeginTransaction";
        // SQLite ignores this pragma in a transaction, so the rest of the text would cascade its deletions.
        if (ForeignKeysOff().IsMatch(code))
            return "PRAGMA foreign_keys in a fenced transaction. Open the connection, and send it as a command of its own";
        if (LockTables().IsMatch(code)) return "LOCK TABLES, which locks out the fence. Use BeginTransaction, and SELECT with FOR UPDATE";
        return Diagnostics().IsMatch(code) || (Changes().IsMatch(code) && StatementText.Writes(code))
            ? $"{StatementText.Quote(code)} by itself, because it would report on the fence's statements. Send it in one command with "
                + "its statement, or run both after BeginTransaction"
            : null;
    }

    public static bool HasSavepoint(string code) => Savepoint().IsMatch(code);

    public static bool CallsProcedure(string code) => Call().IsMatch(code);

    /// <summary>Whether the first statement asks its session about an earlier command.</summary>
    public static bool ReportsOnLastCommand(string code) => Diagnostics().IsMatch(code) || LastInsertion().IsMatch(code);

    /// <summary>Returns the first statement that begins or ends a transaction, or null.</summary>
    public static string? FindControl(string code)
    {
        // After another BEGIN, an END closes a block.
        bool hasBlock = code.Contains("BEGIN", StringComparison.OrdinalIgnoreCase);
        return VerbOf(Begin().Match(code)) ?? End().Matches(code).Select(VerbOf)
            .FirstOrDefault(verb => !(hasBlock && "END".Equals(verb, StringComparison.OrdinalIgnoreCase)));
    }

    /// <summary>Returns the first statement before which MariaDB and MySQL commit, or null. It misses those in procedures.</summary>
    public static string? FindImplicitCommit(string code) => VerbOf(ImplicitCommit().Match(code));

    private static string? VerbOf(Match statement) => statement.Success ? statement.Groups["verb"].Value : null;

    [GeneratedRegex(
        $"""
        {Start}(?<verb> BEGIN(?=\s*(;|\z)|\s+(WORK|TRAN|TRANSACTION|DEFERRED|IMMEDIATE|EXCLUSIVE|ISOLATION|READ)\b)
        | START\s+TRANSACTION\b | SET\s([^;]*,)?\s*(@@)?((SESSION|LOCAL)[\s.]+)?autocommit(?=\s*:?=(?!\s*(1|ON|TRUE)\b)))
        """,
        Sql)]
    private static partial Regex Begin();

    [GeneratedRegex($@"{Start}(?<verb>COMMIT|ABORT|END|ROLLBACK(?!(\s+\w+)?\s+TO\b))\b", Sql)]
    private static partial Regex End();

    [GeneratedRegex($@"{Start}(SAVEPOINT | RELEASE | ROLLBACK(\s+\w+)?\s+TO)\b", Sql)]
    private static partial Regex Savepoint();

    [GeneratedRegex($@"{Start}CALL\b", Sql)]
    private static partial Regex Call();

    [GeneratedRegex($@"{Start}LOCK\s+TABLES?\b[^;]*\b(READ|WRITE)\b", Sql)]
    private static partial Regex LockTables();

    [GeneratedRegex(
        """
        ^[^;]*(\b(ROW_COUNT|FOUND_ROWS)\s*\(\s*\) | @@(session\.)?(warning|error)_count\b)
        | ^\s*(SHOW\s+(COUNT\(\*\)\s+)?(WARNINGS|ERRORS) | GET\s+(CURRENT\s+)?DIAGNOSTICS)\b
        """,
        Sql)]
    private static partial Regex Diagnostics();

    /// <summary>On SQLite, only a write gets a fenced transaction.</summary>
    [GeneratedRegex(@"^[^;]*\bchanges\s*\(\s*\)", Sql)]
    private static partial Regex Changes();

    [GeneratedRegex(@"^[^;]*\b(LAST_INSERT_ID|last_insert_rowid|changes|lastval)\s*\(\s*\)", Sql)]
    private static partial Regex LastInsertion();

    /// <summary>SQL Server needs no separator between statements.</summary>
    [GeneratedRegex(@"\b(COMMIT(?<!\bON\s+COMMIT)|ROLLBACK|ABORT)\b | ;\s*END\b | \bautocommit\s*=\s*(1|ON)\b", Sql)]
    private static partial Regex AnyEnd();

    [GeneratedRegex($@"{Start}PRAGMA\s+foreign_keys\s*[=(]\s*(0|OFF|NO|FALSE)\b", Sql)]
    private static partial Regex ForeignKeysOff();

    [GeneratedRegex(
        $"""
        {Start}(?<verb>TRUNCATE|ALTER|RENAME|OPTIMIZE|LOCK|(ANALYZE|REPAIR)\s+TABLE|START\s+TRANSACTION
        |(CREATE|DROP)(?!\s+((OR\s+REPLACE\s+)?TEMPORARY|PREPARE)\b))\b
        """,
        Sql)]
    private static partial Regex ImplicitCommit();
}
