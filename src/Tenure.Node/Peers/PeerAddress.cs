using Tenure.Node.Members;
using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>The address where a member listens for other members.</summary>
/// <param name="Host">As in a URL: an IPv6 address has brackets, and may have a zone.</param>
/// <param name="IsSecure">Whether it listens with TLS.</param>
internal readonly record struct PeerAddress(NodeId Id, string Host, int Port, bool IsSecure = false)
{
    public string Url => $"{(IsSecure ? Uri.UriSchemeHttps : Uri.UriSchemeHttp)}://{Host}:{Port}";

    /// <summary>Returns the addresses of all other members, one for each of their URLs.</summary>
    public static IReadOnlyList<PeerAddress> Others(IReadOnlyList<ClusterMember> members, NodeId self) =>
    [
        .. members.Where(member => member.Id != self)
            .SelectMany(member => (MemberContext.Read(member.Context) ?? []).Select(url => TryParse(member.Id, url)))
            .OfType<PeerAddress>(),
    ];

    /// <summary>Returns the host with the zone of an IPv6 address, which <see cref="Uri.Host"/> omits.</summary>
    public static string HostOf(Uri url) => url.HostNameType == UriHostNameType.IPv6 ? $"[{url.IdnHost}]" : url.Host;

    /// <summary>Returns null if the text is not a URL.</summary>
    public static PeerAddress? TryParse(NodeId id, string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out Uri? parsed) && parsed.Host.Length > 0
            ? new PeerAddress(id, HostOf(parsed), parsed.Port, parsed.Scheme == Uri.UriSchemeHttps)
            : null;
}
