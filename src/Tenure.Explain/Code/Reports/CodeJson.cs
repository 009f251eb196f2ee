using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tenure.Explain.Code.Gaps;

namespace Tenure.Explain.Code.Reports;

/// <summary>Writes findings for programs. docs/reference/command.md lists the fields.</summary>
internal static class CodeJson
{
    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Of(IReadOnlyList<CodeFinding> findings, int files, string? remark) => new JsonObject
    {
        ["files"] = files,
        ["findings"] = new JsonArray([.. findings.Where(finding => finding.Gap is not null).Select(Finding)]),
        ["notes"] = new JsonArray([.. findings.Where(finding => finding.Gap is null).Select(Finding)]),
        ["remark"] = remark,
        ["limits"] = Sentences.Limits,
    }.ToJsonString(Readable) + "\n";

    private static JsonNode Finding(CodeFinding finding) => new JsonObject
    {
        ["file"] = finding.Place.File,
        ["line"] = finding.Place.Number,
        ["certainty"] = Words.Of(finding.Certainty),
        ["gap"] = finding.Gap is { } gap ? Words.Of(gap) : null,
        ["message"] = finding.Message,
        ["fix"] = new JsonArray([.. finding.Fix.Select(line => (JsonNode)line)]),
        ["evidence"] = new JsonArray(
            [.. finding.Proof.Select(line => new JsonObject { ["file"] = line.File, ["line"] = line.Number, ["text"] = line.Text })]),
    };
}
