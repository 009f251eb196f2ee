using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>Finds raw SQL that controls transactions itself, and would give a wrong result inside a fenced one.</summary>
/// <remarks>The parameter <c>code</c> is the result of <see cref="StatementText.CodeOf"/>.</remarks>
internal static partial class TransactionStatements
{
    private const RegexOptions Sql = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace;

    /// <summary>The start of a statement, also in one of MySQL's executable comments.</summary>
    private const string Start = @"(^|;)\s*(/\*M?!\d*\s*)?";

    /// <summary>
    /// Whether the text begins a transaction, and does not end it. The command's own fenced transaction would end this one at once, so a
    /// later ROLLBACK would undo nothing.
    /// </summary>
    public static bool LeavesOpen(string code) => Begin().Matches(code) is [.., Match last] && !AnyEnd().IsMatch(code, last.Index);

    /// <summary>
    /// Whether the text switches SQLite's foreign keys off. SQLite ignores this pragma in a transaction, so the rest of the text would
    /// cascade its deletions.
    /// </summary>
    public static bool TurnsOffForeignKeys(string code) => ForeignKeysOff().IsMatch(code);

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

    /// <summary>Returns the first word, in capitals, and the name of a command that is one statement about a savepoint.</summary>
    public static (string Verb, string Name)? FindSavepoint(string text) => Savepoint().Match(text) is { Success: true } statement
        ? (VerbOf(statement)!.ToUpperInvariant(), statement.Groups["name"].Value)
        : null;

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

    [GeneratedRegex(
        """^\s* ((?<verb>SAVEPOINT) | ((?<verb>ROLLBACK)\s+TO | (?<verb>RELEASE))(\s+SAVEPOINT)?) \s+ (?<name>[^;]+?) [\s;]*\z""",
        Sql)]
    private static partial Regex Savepoint();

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
