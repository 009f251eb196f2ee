using System.Text;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>The rules for the name of a file in a fenced directory. They apply before the fence accepts the token.</summary>
internal static partial class FencedFileName
{
    public static void ThrowIfInvalid(string fileName)
    {
        ArgumentException.ThrowIfNullOrEmpty(fileName);
        if (BrokenRule(fileName) is { } rule)
            throw new ArgumentException($"'{fileName}' cannot name a fenced file: {rule}.", nameof(fileName));
    }

    private static string? BrokenRule(string fileName)
    {
        bool isPlain = fileName is not "." and not ".."
            && !fileName.StartsWith(FenceStorage.FolderName, StringComparison.OrdinalIgnoreCase)
            && fileName.AsSpan().IndexOfAny('/', '\\') < 0
            && !fileName.Any(char.IsControl)
            && Encoding.UTF8.GetByteCount(fileName) <= 255;
        if (!isPlain)
        {
            return "use one name of at most 255 bytes, without / or \\ or control characters, that does not begin with "
                + FenceStorage.FolderName;
        }

        return OperatingSystem.IsWindows() && SpecialOnWindows().IsMatch(fileName)
            ? "on Windows, use a name without < > : \" | ? *, that does not end with a dot or a space, and is not a device such as NUL"
            : null;
    }

    /// <summary>Windows refuses these names, or takes them for another file, a stream within a file, or a device.</summary>
    [GeneratedRegex(@"[<>:""|?*]|[. ]\z|\A(CON|CONIN\$|CONOUT\$|PRN|AUX|NUL|(COM|LPT)[1-9¹²³]) *(\.|\z)", RegexOptions.IgnoreCase)]
    private static partial Regex SpecialOnWindows();
}
