using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Tenure.Cli.Output;

/// <summary>Writes a command's output as text for people or as JSON for programs.</summary>
internal static class Report
{
    // The output never becomes part of a web page, so letters of all scripts can stay readable.
    private static readonly JsonSerializerOptions OneLine = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static void Line(bool json, string text, JsonObject values)
    {
        if (json) Json(values);
        else Console.WriteLine(text);
    }

    public static void Json(JsonObject values) => Console.WriteLine(values.ToJsonString(OneLine));
}
