using System.Collections.Concurrent;
using System.Globalization;
using Tenure.Node;
using Tenure.Raft;

namespace Tenure.Embedded;

/// <summary>
/// How long each member elects nobody else after its last contact with a leader. A member says that in the hello of each
/// connection, so a leader knows it before it counts any acknowledgement. Timeouts may therefore differ in a deployment.
/// </summary>
internal sealed class PeerTimeouts(TimeSpan own)
{
    private const string Key = "#timeout=";

    /// <summary>With this many callers, further ones are ignored. Their timeouts are assumed to be equal to this member's.</summary>
    private const int MaxPeers = 100_000;

    private readonly ConcurrentDictionary<NodeId, TimeSpan> _shorter = [];

    public string OwnFragment { get; } = string.Create(CultureInfo.InvariantCulture, $"{Key}{own.Ticks}");

    public void Note(NodeId member, string url)
    {
        if (url.Split(Key) is [_, var text] && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long ticks)
            && ticks < own.Ticks && _shorter.Count < MaxPeers) _shorter[member] = new TimeSpan(ticks);
        else _shorter.TryRemove(member, out _);
    }

    public TimeSpan ShortestOf(IEnumerable<Member> members) =>
        members.Select(member => _shorter.GetValueOrDefault(member.Id, own)).Append(own).Min();
}
