using System.Collections.Immutable;

namespace Tenure.Embedded.Tests.Deployments;

/// <summary>The settings that one deployment gives to all replicas.</summary>
/// <param name="Peers">The IP address or host name of each member.</param>
internal sealed record Release(ImmutableSortedDictionary<string, string> Peers, EmbeddedElections Elections)
{
    public string Secret { get; init; } = NewSecret();

    public string? PreviousSecret { get; init; }

    public string[] Names => [.. Peers.Keys];

    public IEnumerable<string> Variables =>
    [
        .. Peers.Select(peer => $"Embedded__Peers__{peer.Key}={peer.Value}:7001"),
        $"Embedded__Elections={Elections}",
        $"Embedded__Secret={Secret}",
        .. PreviousSecret is null ? (string[])[] : [$"Embedded__PreviousSecret={PreviousSecret}"],
    ];

    public static string NewSecret() => $"{Guid.NewGuid():N}";

    public override string ToString() =>
        $"{string.Join(' ', Peers.Select(peer => $"{peer.Key}={peer.Value}"))}, {Elections}, secret {Secret[..4]} {PreviousSecret?[..4]}";
}
