using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>
/// Maps record names to keys of an object store. This is a stored format: candidates that map a name differently all
/// lead. Stores and HTTP clients limit the length of keys, and rewrite dots, slashes and backslashes in them.
/// </summary>
internal static partial class ObjectKey
{
    public const string DefaultPrefix = "tenure/";

    private const int MaxPrefixLength = 200, MaxReadableLength = 128;

    /// <summary>The final slash keeps a prefix and a name from combining into the key of another election.</summary>
    public static string CheckPrefix(string prefix) =>
        prefix is { Length: <= MaxPrefixLength } && Path().IsMatch(prefix)
            ? prefix
            : throw new ArgumentException(
                $"The prefix must be empty or a path such as 'shop/tenure/': at most {MaxPrefixLength} ASCII letters, "
                + "digits and - _ . /, with a slash at the end, and no part that is empty or ends with a dot.");

    /// <summary>
    /// A plain name is its own key. Any other key ends with '!' and the name's SHA-256, and a plain name has no '!'.
    /// </summary>
    public static string Of(string prefix, string name)
    {
        string readable = Unsafe().Replace(name[..Math.Min(name.Length, MaxReadableLength)], "_");
        if (readable == name) return prefix + name;
        return $"{prefix}{readable}!{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))}";
    }

    /// <summary>Returns the prefix of a key. A name has no slash there.</summary>
    public static string PrefixOf(string key) => key[..(key.LastIndexOf('/') + 1)];

    /// <summary>Turns the keys of one prefix into the result of <see cref="IListableStore.ListNamesAsync"/>.</summary>
    public static IEnumerable<string?> NamesOf(IEnumerable<string> keys, string ending)
    {
        foreach (string key in keys)
        {
            string[] parts = key[PrefixOf(key).Length..].Split('!');
            bool mayMatch = parts[0].Length == MaxReadableLength || parts[0].EndsWith(ending, StringComparison.Ordinal);
            if (mayMatch) yield return parts is [var plain] ? plain : null;
        }
    }

    [GeneratedRegex(@"[^A-Za-z0-9._-]|\.\z")]
    private static partial Regex Unsafe();

    [GeneratedRegex(@"\A([A-Za-z0-9._-]+(?<!\.)/)*\z")]
    private static partial Regex Path();
}
