using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.Local;

/// <summary>The names of the files in the directory of elections.</summary>
internal static class LocalNames
{
    public const int MarkLength = 16;

    /// <summary>
    /// The folder of all liveness sockets. It is not inside the elections' folders, because the path of a socket must be short.
    /// </summary>
    public const string Sockets = ".alive";

    private const string ElectionEnd = ".election";

    private const string ClaimEnd = ".claim";

    private const string DraftEnd = ".draft";

    /// <summary>
    /// The longest readable part of a folder's name. It is far below the limits of file systems, so that a digest can
    /// follow.
    /// </summary>
    private const int LongestReadable = 150;

    private const int NumberLength = 19;

    /// <summary>
    /// The folder of an election: its percent-encoded name. If the name is too long for a file system, it ends with a
    /// digest of the whole name.
    /// </summary>
    public static string Folder(string election)
    {
        string encoded = Uri.EscapeDataString(election);
        if (encoded.Length <= LongestReadable) return encoded + ElectionEnd;
        string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(election)));
        return $"{encoded[..LongestReadable]}~{digest}{ElectionEnd}";
    }

    /// <summary>The folder of a record. The digest keeps names apart, also on disks that ignore their case.</summary>
    public static string Record(string election, string key)
    {
        string encoded = $"{Uri.EscapeDataString(election)}.{Uri.EscapeDataString(key)}";
        string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{election}\n{key}")), 0, 16);
        return $"{encoded[..Math.Min(encoded.Length, LongestReadable)]}~{digest}.record";
    }

    /// <summary>Returns the elections that have this record in one of the folders; null for each name that is cut off.</summary>
    public static IEnumerable<string?> ElectionsOf(IEnumerable<string> folders, string key)
    {
        foreach (string path in folders.Where(path => path.EndsWith(".record", StringComparison.Ordinal)))
        {
            string folder = Path.GetFileName(path);
            string readable = folder[..Math.Max(0, folder.LastIndexOf('~'))];
            string election = Uri.UnescapeDataString(readable[..Math.Max(0, readable.LastIndexOf('.'))]);
            if (Record(election, key) == folder) yield return election;
            else if (readable.Length == LongestReadable) yield return null;
        }
    }

    public static string Claim(long number) => number.ToString($"D{NumberLength}", CultureInfo.InvariantCulture) + ClaimEnd;

    /// <summary>Returns the number of the claim with this file name, or 0 if it is another file.</summary>
    public static long ClaimNumber(string name) =>
        name.Length == NumberLength + ClaimEnd.Length && name.EndsWith(ClaimEnd, StringComparison.Ordinal)
            && long.TryParse(name.AsSpan(0, NumberLength), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : 0;

    public static string Lease(string mark) => mark + ".lease";

    /// <summary>The name of a claim that has no number yet.</summary>
    public static string Draft(string mark) => mark + DraftEnd;

    /// <summary>Returns the mark of the draft with this file name, or null if it is another file.</summary>
    public static string? DraftMark(string name) =>
        name.EndsWith(DraftEnd, StringComparison.Ordinal) && IsMark(name[..^DraftEnd.Length]) ? name[..^DraftEnd.Length] : null;

    public static string NewMark(Random random)
    {
        Span<byte> bytes = stackalloc byte[MarkLength / 2];
        random.NextBytes(bytes);
        return Convert.ToHexStringLower(bytes);
    }

    public static bool IsMark(string text) => text.Length == MarkLength && text.All(char.IsAsciiHexDigitLower);
}
