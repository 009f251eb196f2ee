using System.Globalization;
using System.Net;
using Tenure.Node.Peers;

namespace Tenure.Embedded;

/// <summary>A host and a port from the options.</summary>
internal sealed record PeerEndPoint(string Host, int Port)
{
    public bool IsIpAddress => IPAddress.TryParse(Host, out _);

    /// <summary>The address as a URL, which members use for each other. The scheme has no meaning.</summary>
    public string Url => $"http://{(Host.Contains(':') ? $"[{Host}]" : Host)}:{Port}";

    /// <summary>The address to listen on, so that others can connect to this end point.</summary>
    public IPEndPoint ToListen()
    {
        IPAddress address = IPEndPoints.ParseHost(Host)
            ?? (Host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? IPAddress.Loopback : IPAddress.Any);
        return IPEndPoints.ToBind(new IPEndPoint(address, Port), []);
    }

    /// <summary>The opposite of <see cref="Url"/>. Returns null if the text is not valid.</summary>
    public static PeerEndPoint? OfUrl(string? url) =>
        url?.StartsWith("http://", StringComparison.Ordinal) is true && Uri.TryCreate(url, UriKind.Absolute, out _)
            ? TryParse(url["http://".Length..])
            : null;

    /// <summary>Reads a host and a port. Returns null if the text is not valid.</summary>
    public static PeerEndPoint? TryParse(string? text)
    {
        int colon = text?.LastIndexOf(':') ?? -1;
        if (colon <= 0 || !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int port)) return null;
        string host = text![..colon];
        if (host is ['[', .. var inner, ']']) host = inner;
        else if (host.Contains(':')) return null;
        return port is > 0 and <= IPEndPoint.MaxPort && Uri.CheckHostName(host) != UriHostNameType.Unknown
            ? new PeerEndPoint(host, port)
            : null;
    }
}
