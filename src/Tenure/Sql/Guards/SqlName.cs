using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>The name of a table or a column, which a user has written as in SQL.</summary>
/// <param name="Schema">The schema as it was written, with its dot; empty if there is none.</param>
/// <param name="Written">The name itself, as it was written.</param>
internal sealed partial record SqlName(string Schema, string Written)
{
    private const string Part = """(?:[\w$]+|"(?:[^"]|"")+"|`(?:[^`]|``)+`|\[(?:[^\]]|\]\])+\])""";

    /// <summary>The name of a trigger may have 64 characters on MySQL.</summary>
    private const int MaxStemLength = 40;

    /// <summary>The name without its quotes.</summary>
    public string Text => Written[^1] is ('"' or '`' or ']') and char quote
        ? Written[1..^1].Replace($"{quote}{quote}", $"{quote}", StringComparison.Ordinal)
        : Written;

    /// <exception cref="ArgumentException">The text is no name.</exception>
    public static SqlName Parse(string text) => Pattern().Match(text) is { Success: true } match
        ? new SqlName(match.Groups[1].Value, match.Groups[2].Value)
        : throw new ArgumentException($"'{text}' is not a name in SQL: write name or schema.name, and quote special characters.");

    /// <summary>Names a trigger of this table, uniquely in its schema. The name needs no quotes.</summary>
    public string Trigger(string purpose)
    {
        string stem = string.Concat(Text.Where(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_').Take(MaxStemLength));
        if (stem != Text) stem += $"_{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Text)), 0, 4)}";
        return $"tenure_{stem}_{purpose.ToLowerInvariant()}";
    }

    [GeneratedRegex($@"^({Part}\.)?({Part})\z")]
    private static partial Regex Pattern();
}
