using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>What the text of a command shows without a parser.</summary>
/// <remarks>The parameter <c>code</c> is the result of <see cref="CodeOf"/>.</remarks>
internal static partial class StatementText
{
    private const RegexOptions Keywords = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;
    private const string Table = @"(ONLY\s+)? (\w+\s*\.\s*)* (?<table>[\w$]+)";
    private const int MaxQuoted = 80;

    /// <summary>Whether a statement writes by itself, without the help of a function.</summary>
    public static bool Writes(string code) => StatementsOf(code).Any(each => !StartOfRead().IsMatch(each) || NestedWrite().IsMatch(each));

    /// <summary>
    /// Returns the text without its comments, and with an underscore in place of each string. A quoted name loses its quotes, and
    /// begins with an underscore, so that it is never a keyword.
    /// </summary>
    public static string CodeOf(string text, bool hasBackslashEscapes) => (hasBackslashEscapes ? QuotedWithBackslashes() : Quoted())
        .Replace(text, match => match.ValueSpan[0] switch
        {
            '-' or '/' or '#' => " ",
            '"' when hasBackslashEscapes => " _ ",
            '"' or '`' or '[' => $" _{NameOf(match.Value)} ",
            _ => " _ ",
        });

    public static string[] StatementsOf(string code) =>
        code.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>Returns the form in which this class reports a name. Compare it without case.</summary>
    public static string NameOf(string name) => NoLetter().Replace(name, "_").Trim('_');

    /// <summary>Returns the first table of each statement that changes rows, without its schema.</summary>
    public static IEnumerable<string> TargetsOf(string code) => Target().Matches(code).Select(each => NameOf(each.Groups["table"].Value));

    /// <summary>Returns the tables that a query reads, and some of its columns.</summary>
    public static IEnumerable<string> SourcesOf(string code) => Source().Matches(code).Select(each => NameOf(each.Groups["table"].Value));

    public static IEnumerable<string> WordsOf(string code) => Word().Matches(code).Select(word => NameOf(word.Value));

    /// <summary>Returns the start of a command for a message. Its strings and comments may be secret, and are left out.</summary>
    public static string Quote(string code)
    {
        string line = Placeholder().Replace(code, each => each.Groups[1].Value is "" ? "'…'" : each.Groups[1].Value);
        line = Spaces().Replace(line, " ").Trim();
        return $"\"{(line.Length > MaxQuoted ? $"{line[..MaxQuoted]}…" : line)}\"";
    }

    /// <summary>Comments, strings and quoted names. One that never ends takes the rest, so the time stays linear.</summary>
    [GeneratedRegex(
        """
        (--[^\n]* | /\*.*?(\*/|\z)) | \b[Ee]'(?>[^'\\]+|\\.|'')*'? | '[^']*'? | "[^"]*"? | `[^`]*`? | \[\w+\]
        | (?<!\w)(?<tag>\$\w*\$) .*? (\k<tag>|\z)
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Quoted();

    /// <summary>These databases also have comments after a hash, and execute those that begin with an exclamation mark.</summary>
    [GeneratedRegex(
        """((--(?=\s)|\#)[^\n]* | /\*(?!M?!).*?(\*/|\z)) | '(?>[^'\\]+|\\.)*'? | "(?>[^"\\]+|\\.)*"? | `[^`]*`?""",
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
        $"""
        \b(INSERT | REPLACE | MERGE | TRUNCATE | COPY | UPDATE(?<!\b(KEY|FOR|DO)\s+UPDATE) | DELETE(\s+\S+\s+FROM)?
        | MATERIALIZED\s+VIEW) \s+
        ((LOW_PRIORITY|HIGH_PRIORITY|DELAYED|QUICK|IGNORE|INTO|FROM|TABLE|CONCURRENTLY|OR\s+\w+)\s+)* {Table}
        """,
        Keywords | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Target();

    [GeneratedRegex($@"(\b(FROM|JOIN|STRAIGHT_JOIN|TABLE|COPY)\b|,) [\s(]* (?={Table})", Keywords | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Source();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\W")]
    private static partial Regex NoLetter();

    [GeneratedRegex(@"(?<!\S)_(\w*)(?!\S)")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"[\s\p{C}]+")]
    private static partial Regex Spaces();
}
