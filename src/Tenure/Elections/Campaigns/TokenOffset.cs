using System.Globalization;

namespace Tenure;

/// <summary>
/// A number that is added to a service's own counter to make a token, where that counter cannot be raised. Each lift
/// stores one entry whose name contains the offset. The entry never changes, and applies only to leaderships that are
/// younger than it. So a write that arrives late changes nobody's token, and tokens keep rising.
/// </summary>
internal static class TokenOffset
{
    /// <summary>The highest number that tokens can be lifted above. JSON readers still count such numbers exactly.</summary>
    public const long Max = 999_999_999_999_999;

    /// <summary>The beginning of the name of each entry.</summary>
    public const string Prefix = "token-offset-";

    public static string NameOf(long offset) => Prefix + offset.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns the offset of the entry with this name, or null if it is another entry.</summary>
    public static long? Parse(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal)
            && long.TryParse(name.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out long offset) && offset <= Max
            ? offset
            : null;
}
