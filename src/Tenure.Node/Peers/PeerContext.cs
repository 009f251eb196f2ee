using Microsoft.Extensions.Logging;
using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>What all connections of one member share.</summary>
/// <param name="OwnUrl">The URL where the others reach this member, in case they do not know it.</param>
/// <param name="Versions">The versions that this member supports. A peer may support only older ones.</param>
/// <param name="ElectionTimeout">The longest election timeout. The timeouts of connections follow from it.</param>
internal sealed record PeerContext(
    ulong ClusterId,
    NodeId Self,
    string OwnUrl,
    PeerStreams Streams,
    PeerVersions Versions,
    TimeSpan ElectionTimeout,
    TimeProvider Time,
    ILogger Logger)
{
    /// <summary>Null unless the member is an embedded one.</summary>
    public PeerHooks? Hooks { get; init; }

    public PeerSockets Sockets => Streams.Sockets;

    /// <summary>The time for opening a TCP connection. It is short, because the next attempt resolves the name again.</summary>
    public TimeSpan ConnectTimeout => AtLeast(TimeSpan.FromSeconds(1));

    /// <summary>The time for the TLS handshake and the hello together.</summary>
    public TimeSpan HandshakeTimeout => AtLeast(TimeSpan.FromSeconds(2));

    private TimeSpan AtLeast(TimeSpan min) => ElectionTimeout > min ? ElectionTimeout : min;
}
