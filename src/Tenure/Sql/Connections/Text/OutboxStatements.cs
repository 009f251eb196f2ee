using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>
/// Recognizes the outboxes that also keep a message in memory, and send it when the application's transaction has committed. They use
/// the connection just as one that only polls its table does, so only their tables tell them apart.
/// </summary>
internal static partial class OutboxStatements
{
    public static bool StoresMessage(string text) => InsertOfCapOrWolverine().IsMatch(text);

    /// <summary>An application can rename the table of CAP, but not its columns.</summary>
    [GeneratedRegex(
        @"\bINSERT\s+INTO\s+(\S*wolverine_(outgoing|incoming)_envelopes\b|[^;()]+\([^;()]*\bRetries\W+Added\W+ExpiresAt\W+StatusName\b)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex InsertOfCapOrWolverine();
}
