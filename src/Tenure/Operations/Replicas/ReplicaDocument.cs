using System.Text.Json;
using System.Text.Json.Serialization;
using Tenure.Records;

namespace Tenure.Replicas;

/// <summary>The record in which replicas report (ADR 84). Only a dashboard or a <see cref="ReplicaQuery"/> creates it.</summary>
internal sealed class ReplicaDocument(LeaderElection election) : EntryListDocument<ReplicaEntry>(election.OpenRecord(Key))
{
    public const string Key = "tenure-replicas";
    public const int MaxEntries = 100;

    protected override ReplicaEntry[] ParseEntries(ReadOnlySpan<byte> content)
    {
        ReplicaEntry?[] entries = JsonSerializer.Deserialize(content, ReplicaJson.Default.StoredReplicas)?.Replicas ?? [];
        return [.. entries.OfType<ReplicaEntry>().Select(WithWorks).Where(entry => entry.Report.IsValid()).Take(MaxEntries)];

        ReplicaEntry WithWorks(ReplicaEntry entry) => entry.Report.Declares is { SameAs: { } index } own
            ? With(entry, own with { Works = entries.ElementAtOrDefault(index)?.Report.Declares?.Works ?? [], SameAs = null })
            : entry;
    }

    /// <summary>Shortens the longest lists of all reports until they fit.</summary>
    protected override byte[] Serialize(ReplicaEntry[] state)
    {
        for (int items = ReplicaReport.MaxItems; ; items /= 2)
        {
            ReplicaEntry[] entries = [.. state.Select(entry => entry with { Report = entry.Report.WithAtMost(items) })];
            StoredReplicas stored = new(CurrentFormat, [.. entries.Select((_, index) => WithoutRepetition(entries, index))]);
            byte[] content = JsonSerializer.SerializeToUtf8Bytes(stored, ReplicaJson.Default.StoredReplicas);
            if (content.Length <= ServiceRecord.MaxContentLength || items == 0) return content;
        }
    }

    /// <summary>Most replicas have the same code, and each response writes the whole record.</summary>
    private static ReplicaEntry WithoutRepetition(ReplicaEntry[] entries, int index)
    {
        if (entries[index].Report.Declares is not { Works: [_, ..] } own) return entries[index];
        int first = Array.FindIndex(entries, other => other.Report.Declares?.Works.SequenceEqual(own.Works) == true);
        return first < index ? With(entries[index], own with { Works = [], SameAs = first }) : entries[index];
    }

    private static ReplicaEntry With(ReplicaEntry entry, ReportedApplication declared) =>
        entry with { Report = entry.Report with { Declares = declared } };
}

internal sealed record StoredReplicas(int Format, ReplicaEntry?[] Replicas);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(StoredReplicas))]
internal sealed partial class ReplicaJson : JsonSerializerContext;
