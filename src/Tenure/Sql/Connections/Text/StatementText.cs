using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>Finds the statements that write by themselves, without the help of a function.</summary>
internal static partial class StatementText
{
    private const RegexOptions Keywords = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    public static bool Writes(string text, bool hasBackslashEscapes) =>
        CodeOf(text, hasBackslashEscapes).Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Any(statement => !StartOfRead().IsMatch(statement) || NestedWrite().IsMatch(statement));

    /// <summary>Returns the text without its comments, and with a placeholder for each string and quoted name.</summary>
    public static string CodeOf(string text, bool hasBackslashEscapes) =>
        (hasBackslashEscapes ? QuotedWithBackslashes() : Quoted()).Replace(text, match => match.Groups["comment"].Success ? " " : " _ ");

    /// <summary>Returns the first table of each INSERT, REPLACE, UPDATE and DELETE of MySQL, without its schema.</summary>
    public static IEnumerable<string> TargetsOf(string text) => Target().Matches(text).Select(match => match.Groups["table"].Value);

    /// <summary>Comments, strings and quoted names. One that never ends takes the rest, so the time stays linear.</summary>
    [GeneratedRegex(
        """
        (?<comment> --[^\n]* | /\*.*?(\*/|\z)) | \b[Ee]'(?>[^'\\]+|\\.|'')*'? | '[^']*'? | "[^"]*"? | `[^`]*`? | \[\w+\]
        | (?<!\w)(?<tag>\$\w*\$) .*? (\k<tag>|\z)
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Quoted();

    /// <summary>These databases also have comments after a hash, and execute those that begin with an exclamation mark.</summary>
    [GeneratedRegex(
        """(?<comment> (--(?=\s)|\#)[^\n]* | /\*(?!M?!).*?(\*/|\z)) | '(?>[^'\\]+|\\.)*'? | "(?>[^"\\]+|\\.)*"? | `[^`]*`?""",
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex QuotedWithBackslashes();

    /// <summary>Queries, and statements about a session or its transaction. MySqlConnector cancels a command with KILL.</summary>
    [GeneratedRegex(
        @"^[\s(]*(SELECT|WITH|VALUES|TABLE|SHOW|DESCRIBE|EXPLAIN|ANALYZE|DECLARE|FETCH|CLOSE|PRAGMA|SET|RESET|USE|LOCK"
        + @"|UNLOCK|LISTEN|UNLISTEN|SAVEPOINT|RELEASE|ROLLBACK|COMMIT|START|BEGIN|KILL|XA|MOVE|DISCARD|DEALLOCATE)\b",
        Keywords)]
    private static partial Regex StartOfRead();

    /// <summary>INSERT is also a function of MySQL, and UPDATE also asks for a lock.</summary>
    [GeneratedRegex(
        @"(?<![\w.@])(INSERT\b(?!\s*\()|DELETE\b|MERGE\s+INTO\b|EXEC(UTE)?\b|INTO\s+[^\s@]|UPDATE\b(?<!\b(FOR|KEY)\s+UPDATE))",
        Keywords)]
    private static partial Regex NestedWrite();

    [GeneratedRegex(
        """
        \b(INSERT | REPLACE | UPDATE(?<!\bKEY\s+UPDATE) | DELETE(\s+\S+\s+FROM)?) \s+
        ((LOW_PRIORITY|HIGH_PRIORITY|DELAYED|QUICK|IGNORE|INTO|FROM)\s+)* ((`[^`]+`|\w+)\.)? (`(?<table>[^`]+)` | "?(?<table>[\w$]+))
        """,
        Keywords | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Target();
}
