using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tenure.Takeover;

/// <summary>
/// The content of the record in which a leader publishes its beacon. With it, the leader agrees to be evicted on the
/// evidence of that beacon. Each leader replaces it, and nothing depends on it but the speed of a takeover.
/// </summary>
internal sealed record BeaconRecord(LeaderInfo Leader, BeaconAddress Beacon)
{
    public const string Key = "tenure-beacon";

    private const int CurrentFormat = 1;

    /// <summary>Returns null for a later format and for anything else that no leader of this version writes.</summary>
    public static BeaconRecord? Parse(ReadOnlySpan<byte> content)
    {
        try
        {
            StoredBeacon? stored = JsonSerializer.Deserialize(content, BeaconJson.Default.StoredBeacon);
            if (stored is null || stored.Format != CurrentFormat) return null;
            return BeaconAddress.Parse(stored.Id, stored.Endpoints) is { } beacon && FencingToken.IsName(stored.Holder)
                ? new(new LeaderInfo(stored.Holder, stored.Token), beacon)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(
        new StoredBeacon(CurrentFormat, Leader.CandidateId, Leader.TokenNumber, Beacon.Id, Beacon.ToTexts()),
        BeaconJson.Default.StoredBeacon);
}

internal sealed record StoredBeacon(int Format, string Holder, long Token, Guid Id, string?[] Endpoints);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(StoredBeacon))]
[JsonSerializable(typeof(StoredFormat))]
[JsonSerializable(typeof(StoredPeers))]
internal sealed partial class BeaconJson : JsonSerializerContext;
