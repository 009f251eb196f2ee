using System.Collections.Frozen;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Tenure.EntityFrameworkCore;

/// <summary>What the text of a query shows without a parser. Strings and comments are searched too, which only adds doubt.</summary>
internal static partial class QueryText
{
    /// <summary>The keywords and built-in functions that EF Core's providers commonly write before a parenthesis.</summary>
    private static readonly FrozenSet<string> Harmless = """
        all and any array as between by case columns distinct else except exists filter from group having ilike in intersect join
        lateral like limit not offset on or over row select then union values when where
        array_agg avg bool_and bool_or count group_concat max min row_number string_agg sum
        cast char character coalesce convert datetime decimal greatest least nullif numeric timestamp varchar varying
        abs ceiling floor power round sign sqrt
        btrim char_length concat concat_ws left length locate lower ltrim replace right rtrim strpos substring trim upper
        current_timestamp date date_add date_part date_trunc extract make_interval now timestampdiff utc_timestamp
        array_position cardinality json_extract json_table json_unquote jsonb_to_recordset unnest
        """.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether the text has no statement of SQL Server or SQLite except SELECT.</summary>
    public static bool OnlySelects(string text) => StartOfQuery().IsMatch(WithoutTags(text)) && !OtherStatement().IsMatch(text);

    /// <summary>Whether the text may call a stored function, by its name or through a view that the model does not have.</summary>
    public static bool MayCallFunction(string text, IModel model)
    {
        text = WithoutTags(text);
        return Doubtful().IsMatch(text)
            || OtherSource().IsMatch(text)
            || UncommonCalls(text).Any()
            || Source().Matches(text).Any(source => !IsMapped(source.Groups["name"].Value));

        bool IsMapped(string name) => model.GetEntityTypes().Any(entity => entity.GetTableName() == name || entity.GetViewName() == name);
    }

    /// <summary>The names that may be those of stored functions, without their schemas and quotes.</summary>
    public static IEnumerable<string> UncommonCalls(string text) => Call().Matches(text)
        .Where(call => !Harmless.Contains(call.Value))
        .Select(call => call.Value.Split('.')[^1].Trim('"', '`'));

    private static string WithoutTags(string text) => text[Tags().Match(text).Length..];

    [GeneratedRegex(@"^(\s|--[^\r\n]*)*")]
    private static partial Regex Tags();

    [GeneratedRegex(@"^[\s(;]*(SELECT|WITH)\s", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex StartOfQuery();

    /// <summary>SQL Server needs no separator between statements, not even a space after a number.</summary>
    [GeneratedRegex(
        @"\S\s*;\s*\S|(?<![A-Z_])(ADD|ALTER|BACKUP|BEGIN|CHECKPOINT|COMMIT|CONVERSATION|CREATE|DBCC|DELETE|DENY|DROP|EXEC|EXECUTE|GRANT"
        + @"|INSERT|INTO|KILL|MERGE|OPENQUERY|OPENROWSET|RECEIVE|RECONFIGURE|RESTORE|REVOKE|ROLLBACK|SAVE|SET|SHUTDOWN|TRIGGER|TRUNCATE"
        + @"|UPDATE|UPDATETEXT|USE|VALUE\s+FOR|WRITETEXT)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OtherStatement();

    /// <summary>A comment could come between a function and its parenthesis. A sequence of MariaDB needs none.</summary>
    [GeneratedRegex(@"--|/\*|#(?!>)|;|\bVALUE\s+FOR\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Doubtful();

    /// <summary>A name before a parenthesis, with its schema and quotes, unless it is an alias with a list of columns.</summary>
    [GeneratedRegex("""(?<![\w$."`]|\bAS )(?>[\w$."`]+)(?=\s*\()""")]
    private static partial Regex Call();

    /// <summary>The name of a table or a view, without its schema.</summary>
    [GeneratedRegex(
        """\b(?<!EXTRACT\(\w+ )(FROM|JOIN)\s+(?!LATERAL\b|ROWS FROM)(?>([\w"`]+\.)?["`]?(?<name>\w+))(?!\s*\()""",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Source();

    /// <summary>The ways to name a view that <see cref="Source"/> misses. EF Core writes none of them itself.</summary>
    [GeneratedRegex(
        """
        \s(FROM|JOIN)["`] | \b(TABLE|STRAIGHT_JOIN)\s
        # A join in parentheses.
        | \b(?<!EXTRACT\(\w+\s|ROWS\s)(FROM|JOIN) \s*\( (?![\s(]*(SELECT|VALUES|WITH)\b)
        # A comma in a FROM clause, outside parentheses.
        | \sFROM\b (?> \((?<depth>) | \)(?<-depth>) | (?(depth)[^()]|(?!\b(BY|LIMIT|SELECT)\s)[^(),]) )* (?(depth)(?!)) ,
        """,
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OtherSource();
}
