using System.Net;

namespace Tenure.Takeover;

/// <summary>The sockets of the fast takeover. The simulator replaces them.</summary>
internal interface IBeaconNetwork
{
    /// <summary>
    /// Returns this process's beacon, and opens it on the first call. It is never closed, so that only the end of the
    /// process makes its port refuse connections.
    /// </summary>
    /// <param name="endpoint">Where to listen; null for a free port on all addresses.</param>
    /// <exception cref="System.Net.Sockets.SocketException">The process cannot listen there.</exception>
    BeaconAddress Listen(IPEndPoint? endpoint);

    /// <summary>Returns how many open connections have got the greeting of a beacon of this process.</summary>
    int CountWatchers(BeaconAddress own);

    /// <summary>Connects to a beacon, sends nothing, and returns when the connection has ended.</summary>
    /// <param name="endpoint">One of the beacon's addresses.</param>
    /// <param name="greeted">Called with the id that the other side has sent, if it sends one and is not behind a proxy.</param>
    /// <param name="cancellationToken">Closes the connection. The result is then <see cref="ConnectionEnd.Failed"/>.</param>
    Task<ConnectionEnd> ConnectAsync(IPEndPoint endpoint, Action<Guid> greeted, CancellationToken cancellationToken);
}

/// <summary>How other processes reach and recognize the beacon of one process.</summary>
/// <param name="Id">A random id that the beacon sends on each connection.</param>
/// <param name="Endpoints">The addresses to try, in this order.</param>
internal sealed record BeaconAddress(Guid Id, IReadOnlyList<IPEndPoint> Endpoints)
{
    public const int MaxEndpoints = 8;

    /// <summary>Whether an address means the same machine on every network interface of a standby.</summary>
    public static bool IsRoutable(IPAddress address) =>
        !address.IsIPv6LinkLocal && !address.IsIPv4MappedToIPv6 && address.GetAddressBytes() is not [169, 254, _, _];

    public static bool IsWildcard(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>Returns null for stored addresses that no beacon has.</summary>
    public static BeaconAddress? Parse(Guid id, string?[] texts)
    {
        if (texts.Length is 0 or > MaxEndpoints) return null;
        IPEndPoint[] endpoints = [.. texts.Select(EndpointOf).OfType<IPEndPoint>()];
        return endpoints.Length == texts.Length ? new BeaconAddress(id, endpoints) : null;
    }

    public string[] ToTexts() => [.. Endpoints.Select(each => $"{each}")];

    public bool Equals(BeaconAddress? other) => Id == other?.Id && Endpoints.SequenceEqual(other.Endpoints);

    public override int GetHashCode() => Id.GetHashCode();

    public override string ToString() => string.Join(", ", Endpoints);

    private static IPEndPoint? EndpointOf(string? text) =>
        IPEndPoint.TryParse(text ?? "", out IPEndPoint? endpoint) && endpoint.Port > 0
        && IsRoutable(endpoint.Address) && !IsWildcard(endpoint.Address) ? endpoint : null;
}

internal enum ConnectionEnd
{
    /// <summary>A timeout, an unreachable host or any other error. It proves nothing.</summary>
    Failed,

    /// <summary>The other side has closed or reset the connection.</summary>
    Closed,

    /// <summary>The other side has refused the connection.</summary>
    Refused,
}
