using System.Text.Json;
using Tenure.Takeover;

namespace Tenure.Records;

/// <summary>A JSON record with an entry for each replica. Each restores its own entry, so a damaged content counts as empty.</summary>
internal abstract class EntryListDocument<TEntry>(IVersionedObject record) : Document<TEntry[]>(record)
{
    protected const int CurrentFormat = 1;

    protected sealed override TEntry[] Missing => [];

    protected sealed override TEntry[] Parse(ReadOnlySpan<byte> content)
    {
        try
        {
            if (JsonSerializer.Deserialize(content, BeaconJson.Default.StoredFormat) is { Format: > CurrentFormat and var format })
                throw new LeaderElectionException($"{Name} has format {format}, which needs a later version", isTransient: false);
            return ParseEntries(content);
        }
        catch (JsonException)
        {
            return [];
        }
    }

    /// <exception cref="JsonException">The content is damaged.</exception>
    protected abstract TEntry[] ParseEntries(ReadOnlySpan<byte> content);
}
