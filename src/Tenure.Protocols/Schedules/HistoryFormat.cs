using System.Text;
using System.Text.Json;

namespace Tenure.Protocols.Schedules;

/// <summary>How a job's history is stored: each record has the line <c>history 1</c>, and one JSON object.</summary>
internal static class HistoryFormat
{
    /// <summary>The key of the head in the job's election.</summary>
    public const string HeadKey = "schedule-history";

    /// <summary>In bytes of JSON. With this limit, a page of the largest runs fits into a record.</summary>
    public const int MaxMessageSize = 1500;

    private const int MaxPages = HistoryPage.MaxLength / HistoryPage.MaxEntries;
    private const string Ellipsis = "...";

    private static ReadOnlySpan<byte> FirstLine => "history 1\n"u8;

    public static string PageKey(int number) => FormattableString.Invariant($"{HeadKey}-{number}");

    public static byte[] Write(HistoryPage page) =>
        [.. FirstLine, .. JsonSerializer.SerializeToUtf8Bytes(page, ScheduleJson.Default.HistoryPage)];

    /// <summary>Returns null if the content is damaged, or has another format.</summary>
    public static HistoryPage? Read(ReadOnlySpan<byte> content) =>
        ScheduleJson.Read(content, FirstLine, ScheduleJson.Default.HistoryPage) is { } page && IsValid(page) ? page : null;

    /// <summary>Cuts a text to a size in JSON, between two characters.</summary>
    public static string Shorten(string text, int maxSize)
    {
        StringBuilder kept = new();
        int room = maxSize - Ellipsis.Length;
        foreach (Rune rune in text.EnumerateRunes())
        {
            string letter = rune.ToString();
            room -= JsonEncodedText.Encode(letter).EncodedUtf8Bytes.Length;
            if (room < 0) return kept.Append(Ellipsis).ToString();
            kept.Append(letter);
        }

        return kept.ToString();
    }

    private static bool IsValid(HistoryPage page) =>
        page.Length is >= ScheduleState.MaxRuns and <= HistoryPage.MaxLength
        && page.Pages.Count <= MaxPages && page.Pages.All(number => number is >= 0 and < MaxPages)
        && page.Entries.Count <= HistoryPage.MaxEntries && page.Entries.All(IsValid);

    private static bool IsValid(HistoryEntry? entry) =>
        entry is not null && ScheduleFormat.IsValid(entry.Run) && ScheduleFormat.IsText(entry.Message ?? "", MaxMessageSize);
}
