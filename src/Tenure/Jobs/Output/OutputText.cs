using System.Text.Json;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Cuts the application's texts to their share of a record. All sizes are bytes of JSON.</summary>
internal static class OutputText
{
    public const int MaxLineSize = 2000;
    public const int MaxNameSize = 300;

    private const int MaxTraceSize = 12_000;

    /// <summary>Of the text between two stack frames. A message such as a server's response must not displace the frames.</summary>
    private const int MaxMessageSize = 2500;

    private const int LineBreakSize = 2;
    private const string Gap = "   ...";

    /// <summary>Releases the rest of a long text cheaply. <see cref="Line"/> makes the exact cut later.</summary>
    public static string Start(string text) => text.Length > MaxLineSize ? text[..MaxLineSize] : text;

    public static string Line(string text, int maxSize) => HistoryFormat.Shorten(OneLine.Of(Start(text).Replace('\t', ' ')), maxSize);

    /// <param name="line">A result of <see cref="Line"/>.</param>
    public static int SizeOf(string line) => JsonEncodedText.Encode(line).EncodedUtf8Bytes.Length;

    /// <summary>A long trace keeps its start, which says what has thrown, and its end, which has the job's own frames.</summary>
    public static string StackTrace(Exception exception)
    {
        List<string> first = [];
        Queue<string> last = [];
        int size = 0;
        bool hasGap = false;
        foreach (string line in LinesOf(Describe(exception)))
        {
            size += SizeOf(line) + LineBreakSize;
            if (last.Count == 0 && size <= MaxTraceSize / 2) first.Add(line);
            else last.Enqueue(line);
            for (; size > MaxTraceSize; hasGap = true) size -= SizeOf(last.Dequeue()) + LineBreakSize;
        }

        if (hasGap) first.Add(Gap);
        return string.Join('\n', first.Concat(last));
    }

    private static IEnumerable<string> LinesOf(string trace)
    {
        using StringReader reader = new(trace);
        int messageSize = 0;
        while (reader.ReadLine() is { } text)
        {
            bool endsMessage = text.StartsWith("   at ", StringComparison.Ordinal) || text.StartsWith(" ---> ", StringComparison.Ordinal);
            if (endsMessage) messageSize = 0;
            if (messageSize > MaxMessageSize) continue;
            string line = Line(text, MaxLineSize);
            messageSize += SizeOf(line) + LineBreakSize;
            yield return messageSize > MaxMessageSize ? Gap : line;
        }
    }

    private static string Describe(Exception exception)
    {
        try
        {
            // An override may leave out the frames.
            string text = exception.ToString();
            return text.Contains("   at ", StringComparison.Ordinal) ? text : $"{text}\n{exception.StackTrace}";
        }
        catch (Exception)
        {
            return $"{exception.GetType()}\n{exception.StackTrace}";
        }
    }
}
