using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;

namespace Tenure.ZooKeeper;

/// <summary>A parsed connect string: the servers, and the path of the root znode.</summary>
/// <param name="Servers">The servers, at least one.</param>
/// <param name="Chroot">The path; empty for the root. Otherwise it begins with a slash and does not end with one.</param>
internal sealed record ZooKeeperAddress(IReadOnlyList<DnsEndPoint> Servers, string Chroot)
{
    private const int DefaultPort = 2181;

    private const string NameService = "dns-srv://";

    /// <summary>Reads ZooKeeper's usual format. Returns null, or the rule that the text breaks.</summary>
    public static string? TryParse(string text, [NotNullIfNotNull(nameof(text))] out ZooKeeperAddress? address)
    {
        address = null!;
        if (text.StartsWith(NameService, StringComparison.OrdinalIgnoreCase))
            return $"'{text}' must name the servers, such as host:2181,host:2181/path; {NameService} is not supported";
        int slash = text.IndexOf('/', StringComparison.Ordinal);
        string chroot = slash < 0 ? "" : text[slash..].TrimEnd('/');
        if (chroot.Split(',').Skip(1).Any(IsServerWithItsOwn))
            return $"'{text}' must have only one path, after the last server, such as host:2181,host:2181/path";
        if (chroot.Length > 0 && !chroot[1..].Split('/').All(IsPathElement))
            return $"'{chroot}' in '{text}' must be the path of a znode";

        List<DnsEndPoint> servers = [];
        foreach (string server in (slash < 0 ? text : text[..slash]).Split(',', StringSplitOptions.TrimEntries))
        {
            if (!TryParseServer(server, out DnsEndPoint? parsed))
                return $"'{server}' in '{text}' must be a host and a port, such as 127.0.0.1:2181";
            servers.Add(parsed);
        }

        address = new ZooKeeperAddress(servers, chroot);
        return null;
    }

    /// <summary>
    /// Whether a server in the list has its own path. ZooKeeper itself reads <c>a:1/x,b:1/x</c> as one server and a
    /// long path. A comma alone may be part of a znode's name.
    /// </summary>
    private static bool IsServerWithItsOwn(string text)
    {
        string server = text.Split('/')[0];
        return TryParseServer(server.Trim(), out _) && (server.Contains(':', StringComparison.Ordinal) || server.Length < text.Length);
    }

    /// <summary>
    /// Besides control characters, ZooKeeper does not allow surrogates, private characters, and the last sixteen.
    /// </summary>
    private static bool IsPathElement(string text) =>
        text is not ("" or "." or "..")
            && !text.Any(letter => char.IsControl(letter) || letter is >= '\ud800' and <= '\uf8ff' or >= '\ufff0');

    private static bool TryParseServer(string text, [NotNullWhen(true)] out DnsEndPoint? server)
    {
        server = null;
        int colon = text.LastIndexOf(':');
        if (colon < text.LastIndexOf(']')) colon = -1; // The colon is part of an IPv6 address.
        string host = colon < 0 ? text : text[..colon];
        int port = DefaultPort;
        if (colon >= 0 && !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port)) return false;
        if (port is < 1 or > IPEndPoint.MaxPort || Uri.CheckHostName(host) == UriHostNameType.Unknown) return false;

        server = new DnsEndPoint(host.Trim('[', ']'), port);
        return true;
    }
}
