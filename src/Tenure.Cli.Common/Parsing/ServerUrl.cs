using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Tenure.Node.Peers;

namespace Tenure.Cli.Parsing;

/// <summary>
/// The URL of a server, as etcd's users write it: <c>http://HOST:PORT</c>, or with <c>https</c>. Upper and lower case do
/// not matter for a comparison. The host keeps its original spelling, because a member's id is calculated from it.
/// </summary>
/// <param name="Host">A name or an address. An IPv6 address has no brackets here.</param>
/// <param name="IsSecure">Whether the server speaks TLS there.</param>
internal sealed record ServerUrl(string Host, int Port, bool IsSecure = false)
{
    /// <summary>The path of a Unix domain socket, if the URL begins with <c>unix</c> or <c>unixs</c>.</summary>
    public string? SocketPath { get; private init; }

    /// <summary>The address to listen on; null if the host name does not belong to this machine.</summary>
    public IPEndPoint? ListenEndPoint =>
        Host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? new IPEndPoint(IPAddress.Loopback, Port)
        : IPEndPoints.ParseHost(Host) is { } address ? new IPEndPoint(address, Port)
        : null;

    /// <summary>
    /// Whether the host means all addresses of a machine, such as 0.0.0.0. A server can listen there, but a client
    /// cannot connect to it.
    /// </summary>
    public bool IsAnywhere => HasAddress(address => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));

    /// <summary>Whether only processes of this machine can use the URL.</summary>
    public bool IsLoopback => Host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || HasAddress(IPAddress.IsLoopback);

    /// <summary>Reads a URL. If it is not valid, the problem names the broken rule.</summary>
    /// <param name="mayLackScheme">Whether the scheme is optional. Without it, the URL means http.</param>
    /// <param name="allowsAnyPort">Whether the port may be 0, for which the system chooses a free one.</param>
    public static bool TryParse(string text, bool mayLackScheme, out ServerUrl? url, out string problem, bool allowsAnyPort = false)
    {
        url = null;
        if (!TrySkipScheme(text, mayLackScheme, out string rest, out bool isSecure, out problem)) return false;
        // As in Go, a server's URL without a host means all addresses.
        if (!mayLackScheme && rest.StartsWith(':') && rest.LastIndexOf(':') == 0) rest = $"{IPAddress.Any}{rest}";
        if (!TrySplitPort(rest, out string host, out int port, out problem) || (port == 0 && !allowsAnyPort)) return false;

        url = new ServerUrl(host, port, isSecure);
        return true;
    }

    /// <summary>Reads <c>unix://PATH</c> or <c>unixs://PATH</c>. Returns null for any other text.</summary>
    public static ServerUrl? OfSocket(string text) => text.Split("://", 2) is [("unix" or "unixs") and var scheme, [_, ..] path]
        ? new ServerUrl("localhost", 0, IsSecure: scheme == "unixs") { SocketPath = path }
        : null;

    /// <summary>Whether both URLs lead to the same address, also if one has a name for it.</summary>
    public bool ResolvesLike(ServerUrl other) =>
        Equals(other) || (Port == other.Port && IsSecure == other.IsSecure && Addresses().Intersect(other.Addresses()).Any());

    public bool Equals(ServerUrl? other) =>
        other is not null && SocketPath == other.SocketPath && Port == other.Port && IsSecure == other.IsSecure
            && Host.Equals(other.Host, StringComparison.OrdinalIgnoreCase);

    public override int GetHashCode() => HashCode.Combine(Host.ToUpperInvariant(), Port);

    public override string ToString() => SocketPath is not null
        ? $"{(IsSecure ? "unixs" : "unix")}://{SocketPath}"
        : $"{(IsSecure ? "https" : "http")}://{(Host.Contains(':') ? $"[{Host}]" : Host)}:{Port}";

    private IPAddress[] Addresses()
    {
        try
        {
            return IPEndPoints.ParseHost(Host) is { } address ? [address] : Dns.GetHostAddresses(Host);
        }
        catch (SocketException)
        {
            return [];
        }
    }

    private bool HasAddress(Func<IPAddress, bool> isSo) => IPEndPoints.ParseHost(Host) is { } address && isSo(address);

    private static bool TrySkipScheme(string text, bool mayBeMissing, out string rest, out bool isSecure, out string problem)
    {
        int end = text.IndexOf("://", StringComparison.Ordinal);
        string? scheme = end < 0 ? null : text[..end].ToLowerInvariant();
        rest = (end < 0 ? text : text[(end + 3)..]).TrimEnd('/');
        isSecure = scheme == "https";
        problem = scheme is null ? "it must begin with http:// or https://" : $"the scheme must be http or https, not '{scheme}'";
        return scheme is "http" or "https" || (scheme is null && mayBeMissing);
    }

    private static bool TrySplitPort(string rest, out string host, out int port, out string problem)
    {
        int colon = rest.LastIndexOf(':');
        bool isBareIPv6 = colon >= 0 && rest.AsSpan(0, colon).Contains(':') && !rest.StartsWith('[');
        string number = colon < 0 ? "" : rest[(colon + 1)..];
        host = (colon < 0 ? rest : rest[..colon]).Trim('[', ']');
        problem = "it must be a host and a port, as in http://127.0.0.1:2379";
        bool hasPort = int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out port);
        if (colon < 0 || isBareIPv6 || Uri.CheckHostName(host) == UriHostNameType.Unknown) return false;

        problem = $"the port must be a number from 1 to 65535, not '{number}'";
        return hasPort && port <= 65535;
    }
}
