using System.Net;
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
            if (stored.Endpoints.Length is 0 or > BeaconAddress.MaxEndpoints) return null;
            IPEndPoint[] endpoints = [.. stored.Endpoints.Select(EndpointOf).OfType<IPEndPoint>()];
            return endpoints.Length == stored.Endpoints.Length && FencingToken.IsName(stored.Holder)
                ? new(new LeaderInfo(stored.Holder, stored.Token), new BeaconAddress(stored.Id, endpoints))
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(
        new StoredBeacon(CurrentFormat, Leader.CandidateId, Leader.TokenNumber, Beacon.Id, [.. Beacon.Endpoints.Select(each => $"{each}")]),
        BeaconJson.Default.StoredBeacon);

    private static IPEndPoint? EndpointOf(string? text) =>
        IPEndPoint.TryParse(text ?? "", out IPEndPoint? endpoint) && endpoint.Port > 0
        && BeaconAddress.IsRoutable(endpoint.Address) && !BeaconAddress.IsWildcard(endpoint.Address) ? endpoint : null;
}

internal sealed record StoredBeacon(int Format, string Holder, long Token, Guid Id, string?[] Endpoints);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(StoredBeacon))]
internal sealed partial class BeaconJson : JsonSerializerContext;
