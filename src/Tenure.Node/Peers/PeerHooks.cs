using System.Net;
using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>What an embedded member adds to its port.</summary>
/// <param name="MeetAsync">Serves a caller that has sent <see cref="Discovery.EncodeMeeting"/>, until the connection ends.</param>
/// <param name="Welcomed">Gets the URL in a member's hello, before any frame of that connection is read.</param>
internal sealed record PeerHooks(Func<Stream, EndPoint?, CancellationToken, Task> MeetAsync, Action<NodeId, string> Welcomed)
{
    /// <summary>Follows this member's own URL in its hello. Members that do not know it ignore it.</summary>
    public string UrlFragment { get; init; } = "";
}
