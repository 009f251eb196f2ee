using System.Data;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>
/// Recognizes the statements that change no data, but would fail or be ignored after a fence's check. The patterns allow no
/// expression, because a function could write. Whatever they miss is fenced.
/// </summary>
/// <remarks>The parameter <c>code</c> is the result of <see cref="StatementText.CodeOf"/>.</remarks>
internal static partial class SessionStatements
{
    private const RegexOptions Sql = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace
        | RegexOptions.ExplicitCapture;

    private const string Level = @"ISOLATION\s+LEVEL\s+(?<level>SERIALIZABLE|SNAPSHOT|REPEATABLE\s+READ|READ\s+(UN)?COMMITTED)";
    private const string Mode = $@"({Level}|READ\s+(ONLY|WRITE)|(NOT\s+)?DEFERRABLE)";
    private const string Value = @"(?>-?\w+)";
    private const string End = @"\s*(;\s*|\z)";

    private const string Setting = $"""
        SET\s+((SESSION|LOCAL)\s+)?
            ((CHARACTERISTICS\s+AS\s+)?TRANSACTION([\s,]+{Mode})+ | ROLE\s+{Value}
            | (?!PASSWORD\b|AUTOCOMMIT\b|GLOBAL\.)[\w.]+(\s*=\s*|\s+TO\s+){Value}(\s*,\s*{Value})*)
        """;

    private const string Maintenance = $"""
        (VACUUM|REINDEX)\b(?![^;]*\bINTO\b)(?>[\w\s.,()]*) | (ATTACH|DETACH)\b(?>[\w\s@]*)
        | PRAGMA\s+(\w+\.)?(foreign_keys|journal_mode|synchronous|temp_store|wal_checkpoint)(\s*=\s*{Value}|\s*\(\s*{Value}\s*\))?
        """;

    public static bool ChangesNoData(string code) => SettingsOrMaintenance().IsMatch(code);

    /// <summary>Returns the isolation level that the command sets before its first query; Unspecified if it sets none.</summary>
    public static IsolationLevel LevelOf(string code) => Find(FirstLevel(), code);

    /// <summary>The same for the level of the session's later transactions, which may be in a string.</summary>
    public static IsolationLevel SessionLevelOf(string text) => Find(SessionLevel(), text);

    private static IsolationLevel Find(Regex setting, string text) =>
        text.Contains("ISOLATION", StringComparison.OrdinalIgnoreCase) && setting.Match(text) is { Success: true } set
            ? Enum.Parse<IsolationLevel>(string.Concat(set.Groups["level"].Value.Where(char.IsLetter)), ignoreCase: true)
            : IsolationLevel.Unspecified;

    [GeneratedRegex(
        $"""
        (CHARACTERISTICS\s+AS|SET\s+SESSION)\s+TRANSACTION\s+{Level}
        | SET\s+(SESSION\s+|@@(SESSION\.)?)?(default_transaction|transaction|tx)_isolation\s*(=|TO)\s*['"]?
            (?<level>SERIALIZABLE|REPEATABLE[\s-]READ|READ[\s-](UN)?COMMITTED)
        """,
        Sql)]
    private static partial Regex SessionLevel();

    [GeneratedRegex($@"^\s*(?>({Setting}|{Maintenance}){End})+\z", Sql)]
    private static partial Regex SettingsOrMaintenance();

    [GeneratedRegex(
        $@"^\s*(?>(BEGIN|{Setting}){End})*?((SET(\s+LOCAL)?|START|BEGIN)\s+TRANSACTION|BEGIN)([\s,]+READ\s+\w+)?[\s,]+{Level}", Sql)]
    private static partial Regex FirstLevel();
}
