namespace Tenure;

/// <summary>
/// Turns a text into one safe line for a terminal or a log. Messages contain arguments and texts of other programs,
/// which must not break the line or control the terminal.
/// </summary>
internal static class OneLine
{
    public static string Of(string text) =>
        string.Concat(text.ReplaceLineEndings(" ").Select(letter => IsControl(letter) ? '\uFFFD' : letter));

    /// <summary>
    /// Whether a character controls the display of a line. A bidirectional override in a name would reverse the rest of its line, such as
    /// the numbers in a table.
    /// </summary>
    private static bool IsControl(char letter) =>
        char.IsControl(letter) || letter is (>= '\u202A' and <= '\u202E') or (>= '\u2066' and <= '\u2069');
}
