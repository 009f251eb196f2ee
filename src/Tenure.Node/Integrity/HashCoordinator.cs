using Tenure.Node.Loop;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Integrity;

/// <summary>
/// The leader's part: it begins a <see cref="HashComparison"/> when one is due or a member requests one, and ends it.
/// Each comparison is about the leader's last entry, which no member can have passed when the request is sent.
/// </summary>
/// <param name="send">Sends a frame to a member, which may be this one.</param>
internal sealed class HashCoordinator(
    HashCheckOptions options, RaftOptions timing, RaftNode raft, AppliedState applied, List<IntegrityEffect> effects,
    Action<NodeId, IntegrityFrame> send, MonotonicTime start)
{
    /// <summary>
    /// Other members and the next comparison get this many times as long as the leader's own hash took.
    /// </summary>
    private const int Slack = 4;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The members that have requested a comparison, and have not responded to one since.</summary>
    private readonly HashSet<NodeId> _requesters = [];

    private HashComparison? _open;
    private MonotonicTime _lastBegan = start;
    private Revision _lastCompaction = applied.Root.CompactRevision;
    private MonotonicTime _nextAllowed = MonotonicTime.LongAgo;
    private MonotonicTime _deadline = MonotonicTime.Never;

    /// <summary>A leader, which may be another member, has begun a comparison. The intervals count from now.</summary>
    public void Began(MonotonicTime now) => (_lastBegan, _lastCompaction) = (now, applied.Root.CompactRevision);

    public void Requested(NodeId from)
    {
        if (raft.Role == Role.Leader && raft.Configuration.Contains(from) && _open?.HasResponded(from) != true) _requesters.Add(from);
    }

    public void Receive(NodeId from, HashResponseFrame response, MonotonicTime now)
    {
        if (!IsLeading() || _open is null || response.Request != _open.Request) return;
        _open.Receive(from, response);
        _requesters.Remove(from);
        if (from == raft.Id)
        {
            _nextAllowed = now + (Slack * (now - _lastBegan)) + timing.HeartbeatInterval;
            _deadline = _nextAllowed + ResponseTimeout + (2 * timing.ElectionTimeoutMax);
        }

        if (_open.IsComplete) Conclude();
    }

    /// <summary>Needs no deadline of its own, because a leader runs at each heartbeat.</summary>
    public void Advance(MonotonicTime now)
    {
        if (!IsLeading()) return;
        if (now >= _deadline) Conclude();
        if (now < _nextAllowed || !IsDue(now) || _open is { IsDisputed: true }) return;

        Conclude();
        ClusterMember[] members = raft.Configuration.Members.ToArray();
        var request = new HashRequestFrame(raft.Term, raft.LastPosition.Index);
        _requesters.Clear();
        Began(now);
        if (members.Length == 1)
        {
            send(raft.Id, new HashResultFrame(HashResult.Same, request.Index));
            return;
        }

        (_open, _nextAllowed) = (new HashComparison(request, raft, effects, send), MonotonicTime.Never);
        foreach (ClusterMember member in members) send(member.Id, request);
    }

    private bool IsDue(MonotonicTime now) =>
        _requesters.Count > 0
        || now - _lastBegan >= options.Interval
        || (now - _lastBegan >= options.CompactionInterval && applied.Root.CompactRevision != _lastCompaction);

    /// <summary>Also drops the comparison of an earlier term.</summary>
    private bool IsLeading()
    {
        if (_open is not null && _open.Request.Term != raft.Term)
            (_open, _nextAllowed, _deadline) = (null, MonotonicTime.LongAgo, MonotonicTime.Never);
        return raft.Role == Role.Leader;
    }

    private void Conclude()
    {
        _open?.Conclude();
        (_open, _deadline) = (null, MonotonicTime.Never);
    }
}
