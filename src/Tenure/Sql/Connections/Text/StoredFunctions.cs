using System.Data.Common;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>Finds the stored functions through which a query writes, and the procedures that end their caller's transaction.</summary>
internal static partial class StoredFunctions
{
    /// <summary>Returns each word before a parenthesis, without its schema and quotes.</summary>
    public static IEnumerable<string> CallsIn(string text) => Call().Matches(text).Select(call => call.Groups["name"].Value);

    /// <summary>Few authors declare a function as read-only, so the body decides. One whose body is hidden may write.</summary>
    public static Task<HashSet<string>> ReadWritersAsync(
        SqlProvider provider, DbConnection connection, DbTransaction? transaction, CancellationToken cancellationToken) =>
        ReadAsync(provider.WritingFunctions, body => body is "" || Writes(body, provider), connection, transaction, cancellationToken);

    /// <summary>A procedure whose body is hidden is found only after it has run.</summary>
    public static Task<HashSet<string>> ReadCommittersAsync(SqlProvider provider, DbConnection connection, DbTransaction transaction) =>
        ReadAsync(
            provider.Procedures, body => Commit().IsMatch(StatementText.CodeOf(body, provider.HasBackslashEscapes)), connection,
            transaction, CancellationToken.None);

    /// <summary>Returns the routines whose body matches, and those that call one of them.</summary>
    private static async Task<HashSet<string>> ReadAsync(
        string? text, Predicate<string> matches, DbConnection connection, DbTransaction? transaction, CancellationToken cancellationToken)
    {
        HashSet<string> found = new(StringComparer.OrdinalIgnoreCase);
        if (text is null) return found;
        await using DbCommand query = connection.CreateCommand();
        query.CommandText = text;
        query.Transaction = transaction;
        await using DbDataReader rows = await query.ExecuteReaderAsync(cancellationToken);
        List<(string Name, string Body)> others = [];
        while (await rows.ReadAsync(cancellationToken))
        {
            string body = rows[1] as string ?? "";
            if (matches(body)) found.Add(rows.GetString(0));
            else others.Add((rows.GetString(0), body));
        }

        for (int known = 0; known < found.Count;)
        {
            known = found.Count;
            found.UnionWith([.. others.Where(other => found.Overlaps(CallsIn(other.Body))).Select(other => other.Name)]);
        }

        return found;
    }

    /// <summary>Strings count only where they may be executed.</summary>
    private static bool Writes(string body, SqlProvider provider)
    {
        string code = StatementText.CodeOf(body, provider.HasBackslashEscapes);
        return Write().IsMatch(code.Contains("EXECUTE", StringComparison.OrdinalIgnoreCase) ? body : code);
    }

    [GeneratedRegex("""(?<![\w$])(?<name>(?>[\w$]+))["`]?\s*\(""")]
    private static partial Regex Call();

    [GeneratedRegex(
        @"\b(INSERT|UPDATE(?<!\b(FOR|KEY)\s+UPDATE)|DELETE|MERGE|REPLACE(?!\s*\()|TRUNCATE|CREATE|ALTER|DROP|REFRESH|COPY|CALL)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Write();

    [GeneratedRegex(
        @"\b(COMMIT|ROLLBACK(?!(\s+WORK)?\s+TO\b)|START\s+TRANSACTION|TRUNCATE(?!\s*\()|(CREATE|DROP|ALTER|RENAME)\s+(TABLE|INDEX|VIEW))\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Commit();
}
