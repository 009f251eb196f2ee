using System.Text.RegularExpressions;

namespace Tenure.Explain.Lines;

/// <summary>Finds pairs such as <c>token=33</c>, <c>"holder": "a"</c> or <c>lease "x"</c> in a text.</summary>
internal static partial class Pairs
{
    public static IReadOnlyDictionary<string, string> In(string text)
    {
        Dictionary<string, string> pairs = new(StringComparer.OrdinalIgnoreCase);
        foreach (Match match in Pair().Matches(text)) pairs.TryAdd(match.Groups["name"].Value, match.Groups["value"].Value.Trim('"', '\''));
        return pairs;
    }

    /// <summary>Returns the value behind <c>name=</c>, or behind <c>"name":</c> in a line of JSON that was cut.</summary>
    public static string? Find(string text, string name)
    {
        string key = text.Contains($" {name}=", StringComparison.Ordinal) ? $" {name}=" : $"\"{name}\":";
        int at = text.IndexOf(key, StringComparison.Ordinal);
        return at < 0 ? null : Value().Match(text, at + key.Length).Value.Trim(' ', '"');
    }

    [GeneratedRegex("""\G(?:(?<=:) )?(?:"(?:[^"\\]|\\.)*"?|[^\s,}]*)""", RegexOptions.CultureInvariant)]
    private static partial Regex Value();

    /// <remarks>Values end at a space or a closing mark, unless they are in quotes.</remarks>
    [GeneratedRegex(
        """(?<name>[A-Za-z][\w.-]{0,60})"?(?:=|: ?|\s#)(?<value>"(?:[^"\\]|\\.)*"|'[^']*'|[^\s,;(){}\[\]"']+)""",
        RegexOptions.CultureInvariant)]
    private static partial Regex Pair();
}
