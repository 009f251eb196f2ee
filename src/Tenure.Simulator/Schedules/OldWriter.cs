using System.Text;
using System.Text.Json.Nodes;
using Tenure.Records;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A stand-in for any write of version 0.1.535, which keeps only the fields that it knows.</summary>
internal static class OldWriter
{
    private static readonly string[] StateFields =
    [
        "expression", "timeZone", "token", "cursor", "next", "skipped", "retryAt", "isPaused", "resumedAt",
        "isRequested", "runs", "succeededAt",
    ];

    private static readonly string[] RunFields =
        ["tick", "attempt", "isManual", "runner", "started", "ended", "status", "error"];

    private static ReadOnlySpan<byte> Format => "schedule 1\n"u8;

    public static VersionedContent Rewrite(VersionedContent stored, Guid mark)
    {
        ReadOnlySpan<byte> json = RecordEnvelope.Unwrap(stored.Content, "the job's record").Span[Format.Length..];
        JsonObject state = JsonNode.Parse(json)!.AsObject();
        Keep(state, StateFields);
        foreach (JsonNode? run in state["runs"]!.AsArray()) Keep(run!.AsObject(), RunFields);
        byte[] text = [.. Format, .. Encoding.UTF8.GetBytes(state.ToJsonString())];
        byte[] content = RecordEnvelope.Wrap(text, mark);
        return new VersionedContent(content, SimulatedObject.VersionOf(content));
    }

    private static void Keep(JsonObject json, string[] fields)
    {
        foreach (string unknown in json.Select(field => field.Key).Except(fields).ToArray()) json.Remove(unknown);
    }
}
