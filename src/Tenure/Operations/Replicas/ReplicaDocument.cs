using System.Text.Json;
using System.Text.Json.Serialization;
using Tenure.Records;

namespace Tenure.Replicas;

/// <summary>The record in which replicas report to the dashboard (ADR 84). Only a host with a dashboard creates it.</summary>
internal sealed class ReplicaDocument(LeaderElection election) : EntryListDocument<ReplicaEntry>(election.OpenRecord(Key))
{
    public const string Key = "tenure-replicas";
    public const int MaxEntries = 100;

    protected override ReplicaEntry[] ParseEntries(ReadOnlySpan<byte> content)
    {
        ReplicaEntry?[] entries = JsonSerializer.Deserialize(content, ReplicaJson.Default.StoredReplicas)?.Replicas ?? [];
        return [.. entries.OfType<ReplicaEntry>().Where(entry => entry.Report.IsValid()).Take(MaxEntries)];
    }

    /// <summary>Shortens the longest lists of all reports until they fit.</summary>
    protected override byte[] Serialize(ReplicaEntry[] state)
    {
        for (int items = ReplicaReport.MaxItems; ; items /= 2)
        {
            StoredReplicas stored = new(CurrentFormat, [.. state.Select(entry => entry with { Report = entry.Report.WithAtMost(items) })]);
            byte[] content = JsonSerializer.SerializeToUtf8Bytes(stored, ReplicaJson.Default.StoredReplicas);
            if (content.Length <= ServiceRecord.MaxContentLength || items == 0) return content;
        }
    }
}

internal sealed record StoredReplicas(int Format, ReplicaEntry?[] Replicas);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(StoredReplicas))]
internal sealed partial class ReplicaJson : JsonSerializerContext;
