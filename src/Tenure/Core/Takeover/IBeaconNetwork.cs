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

    public override string ToString() => string.Join(", ", Endpoints);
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
