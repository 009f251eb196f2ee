using System.Text.RegularExpressions;
using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Code.Tables;

/// <summary>What a statement of SQL does, as far as a program's text shows it.</summary>
/// <param name="Stores">Whether it writes a fencing token into a column.</param>
/// <param name="Compares">Whether its condition has a token or a version.</param>
internal readonly partial record struct SqlText(bool Writes, bool Stores = false, bool Compares = false)
{
    private const int MaxCharacters = 4000;

    private static readonly HashSet<string> Changes = Names.Set("insert update delete merge replace upsert truncate");

    private static readonly HashSet<string> Others = Names.Set(
        "select with show describe explain listen notify set pragma use create alter drop begin start commit rollback savepoint "
        + "vacuum analyze lock");

    private static readonly HashSet<string> Versions = Names.Set("version etag rowversion xmin");

    /// <summary>Reads a text; null if it is no statement.</summary>
    public static SqlText? Of(string text)
    {
        string[] names = Noise().Split(text[..Math.Min(text.Length, MaxCharacters)]).Where(name => name.Length > 0).ToArray();
        string[] words = [.. names.Select(name => name.ToLowerInvariant())];
        if (words.Length < 2 || !(Changes.Contains(words[0]) || Others.Contains(words[0]))) return null;
        // Repeating such an insertion changes nothing, and a late one finds the row of the other process.
        bool isOnce = words.Contains("conflict") && words.Contains("nothing");
        int condition = words.TakeWhile(word => word != "where").Count();
        return new SqlText(
            !isOnce && (words[0] is "with" or "begin" or "set" ? words : words[..1]).Any(Changes.Contains),
            names[..condition].Any(IsToken),
            names[condition..].Any(name => IsToken(name) || Names.Split(name).Any(Versions.Contains)));
    }

    private static bool IsToken(string name) => TokenNames.Of(name) > Safety.None || name is "max_token" or "max_epoch";

    /// <summary>Comments, escapes, the row lock of a query, and whatever separates words.</summary>
    [GeneratedRegex(@"--.*|/\*[^*]*\*/|\\[nrt]|\b(?i:for\s+update)\b|\W")]
    private static partial Regex Noise();
}
