using System.Data.Common;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>Finds the stored functions through which a query writes.</summary>
internal static partial class StoredFunctions
{
    /// <summary>Returns each word before a parenthesis, without its schema and quotes.</summary>
    public static IEnumerable<string> CallsIn(string text) => Call().Matches(text).Select(call => call.Groups["name"].Value);

    /// <summary>Few authors declare a function as read-only, so the body decides. One whose body is hidden may write.</summary>
    public static async Task<HashSet<string>> ReadWritersAsync(
        SqlProvider provider, DbConnection connection, DbTransaction? transaction, CancellationToken cancellationToken)
    {
        HashSet<string> writers = new(StringComparer.OrdinalIgnoreCase);
        if (provider.WritingFunctions is not { } text) return writers;
        await using DbCommand query = connection.CreateCommand();
        query.CommandText = text;
        query.Transaction = transaction;
        await using DbDataReader rows = await query.ExecuteReaderAsync(cancellationToken);
        List<(string Name, string Body)> others = [];
        while (await rows.ReadAsync(cancellationToken))
        {
            if (rows[1] is string { Length: > 0 } body && !Writes(body, provider)) others.Add((rows.GetString(0), body));
            else writers.Add(rows.GetString(0));
        }

        for (int known = 0; known < writers.Count;)
        {
            known = writers.Count;
            writers.UnionWith([.. others.Where(other => writers.Overlaps(CallsIn(other.Body))).Select(other => other.Name)]);
        }

        return writers;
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
}
