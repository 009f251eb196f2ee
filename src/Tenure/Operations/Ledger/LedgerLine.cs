using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Writes an event as one line of JSON. Readers rely on the fields, so their names never change.</summary>
internal static class LedgerLine
{
    /// <summary>The most characters of one text. Longer ones are cut, such as the trace of a deep exception.</summary>
    private const int LongestText = 8000;

    /// <summary>The template's own text is among the values of an event.</summary>
    private const string Template = "{OriginalFormat}";

    /// <summary>Raft's term is a number, of a type that only the server knows.</summary>
    private const string TermField = "term";

    // The line never becomes part of a web page, so letters of all scripts can stay readable. Line ends are escaped.
    private static readonly JsonWriterOptions Format = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static byte[] Write(
        DateTimeOffset time,
        LogLevel level,
        EventId eventId,
        string source,
        IReadOnlyList<KeyValuePair<string, object?>> values,
        string message,
        Exception? exception)
    {
        ArrayBufferWriter<byte> line = new(512);
        using (Utf8JsonWriter json = new(line, Format))
        {
            json.WriteStartObject();
            json.WriteString("time", time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture));
            json.WriteString("level", level.ToString());
            json.WriteString("event", eventId.Name);
            json.WriteNumber("id", eventId.Id);
            WriteText(json, "source", source);
            foreach ((string name, object? value) in values)
            {
                if (name != Template) WriteValue(json, JsonNamingPolicy.CamelCase.ConvertName(name), value);
            }

            WriteText(json, "message", message);
            if (exception is not null) WriteText(json, "exception", exception.ToString());
            json.WriteEndObject();
        }

        line.Write("\n"u8);
        return line.WrittenSpan.ToArray();
    }

    private static void WriteValue(Utf8JsonWriter json, string name, object? value)
    {
        switch (value)
        {
            case null:
                json.WriteNull(name);
                break;
            case long or int or ushort:
                json.WriteNumber(name, Convert.ToInt64(value, CultureInfo.InvariantCulture));
                break;
            case ulong id: // Many readers of JSON would round such a number.
                json.WriteString(name, id.ToString("x", CultureInfo.InvariantCulture));
                break;
            case not null when name == TermField && ulong.TryParse(value.ToString(), out ulong term):
                json.WriteNumber(name, term);
                break;
            case bool isTrue:
                json.WriteBoolean(name, isTrue);
                break;
            default:
                WriteText(json, name, Convert.ToString(value, CultureInfo.InvariantCulture) ?? "");
                break;
        }
    }

    private static void WriteText(Utf8JsonWriter json, string name, string text) =>
        json.WriteString(name, text.Length <= LongestText ? text : text.AsSpan(0, LongestText));
}
