using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Tenure.Takeover;

/// <summary>Says where other processes reach a socket of this machine.</summary>
internal static class MachineAddresses
{
    /// <summary>Returns at least one address. Those that other machines most probably reach come first.</summary>
    /// <param name="bound">The address to which the socket is bound, which may be a wildcard.</param>
    public static IEnumerable<IPAddress> For(IPAddress bound) => !BeaconAddress.IsWildcard(bound)
        ? [bound]
        : (from each in NetworkInterface.GetAllNetworkInterfaces()
           where each.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
           let properties = each.GetIPProperties()
           from address in properties.UnicastAddresses.Select(unicast => unicast.Address)
           let isVersion6 = address.AddressFamily == AddressFamily.InterNetworkV6
           where BeaconAddress.IsRoutable(address) && !IPAddress.IsLoopback(address)
           where !isVersion6 || bound.AddressFamily == AddressFamily.InterNetworkV6
           orderby isVersion6, properties.GatewayAddresses.Count == 0
           select address).Distinct().DefaultIfEmpty(IPAddress.Loopback);
}
