using System.Text;

namespace Tenure.Wire.Etcd;

/// <summary>The key of an election's record: <c>tenure-record:ELECTION:KEY</c>, with both names escaped as in a URL.</summary>
internal static class RecordKey
{
    public const string Prefix = "tenure-record:";

    /// <summary>The first key after all records.</summary>
    public const string End = "tenure-record;";

    /// <summary>A name has at most 512 characters, and each of them takes up to nine when it is escaped.</summary>
    private const int MaxEscapedLength = 512 * 9;

    public static string PrefixOf(string election) => $"{Prefix}{Uri.EscapeDataString(election)}:";

    public static string Of(string election, string key) => PrefixOf(election) + Uri.EscapeDataString(key);

    /// <summary>Returns the election that stores its record with this key there; null if there is none.</summary>
    public static string? ElectionOf(ReadOnlySpan<byte> stored, string key)
    {
        if (stored.Length > Prefix.Length + MaxEscapedLength + 1 + key.Length) return null;
        string text = Encoding.UTF8.GetString(stored);
        return text.Split(':') is [_, { Length: > 0 } escaped, _] && Uri.UnescapeDataString(escaped) is var name && Of(name, key) == text
            ? name
            : null;
    }
}
