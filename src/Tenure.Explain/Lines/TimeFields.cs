using System.Globalization;

namespace Tenure.Explain.Lines;

/// <summary>Reads the times of structured logs.</summary>
internal static class TimeFields
{
    /// <summary>The names of fields with a time. The first that a line has counts.</summary>
    public static readonly string[] Names =
        ["ts", "@timestamp", "time", "timestamp", "@t", "__REALTIME_TIMESTAMP", "date", "datetime"];

    private static readonly string[] Quoted = [.. Names.Select(name => $"\"{name}\"")];

    /// <summary>Finds the time of a JSON line, wherever it is.</summary>
    public static Stamp? In(ReadOnlySpan<char> line)
    {
        foreach (string name in Quoted)
        {
            if (JsonFields.Peek(line, name) is { IsEmpty: false } value && Of(value) is { } time) return time;
        }

        return null;
    }

    /// <summary>Reads a time as text, or as seconds or smaller units since 1970.</summary>
    public static Stamp? Of(ReadOnlySpan<char> text)
    {
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number))
            return StampReader.TryRead(text, out Stamp stamp, out _, out _) ? stamp : null;
        double seconds = number / (number > 1e17 ? 1e9 : number > 1e14 ? 1e6 : number > 1e11 ? 1e3 : 1);
        return seconds is > 0 and < 7e9 ? Stamp.Of(TimeSpan.FromSeconds(seconds)) : null;
    }
}
