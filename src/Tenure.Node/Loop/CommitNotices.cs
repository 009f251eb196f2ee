using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Saves the messages that only announce a new commit index. While writes follow each other closely, such a notice waits
/// for the next AppendEntries, which contains the index too and replaces it. To the protocol, this is a message that the
/// network has delayed or lost (ADR 40).
/// </summary>
/// <param name="send">Passes a frame to the network.</param>
internal sealed class CommitNotices(Action<NodeId, PeerFrame> send)
{
    /// <summary>A notice waits at most this long, and only if the previous one is younger than this.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(2);

    /// <summary>For this long after a follower has forwarded a proposal, its client may be waiting for a notice.</summary>
    private static readonly TimeSpan ProposalWindow = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeId, FollowerState> _followers = [];

    /// <summary>When <see cref="Release"/> must be called.</summary>
    public MonotonicTime Due
    {
        get
        {
            MonotonicTime due = MonotonicTime.Never;
            foreach (FollowerState follower in _followers.Values)
                if (follower.Held is not null) due = MonotonicTime.Earlier(due, follower.HeldUntil);
            return due;
        }
    }

    public void ProposalArrived(NodeId from, MonotonicTime now)
    {
        if (_followers.TryGetValue(from, out FollowerState? follower)) follower.ClientWaitsUntil = now + ProposalWindow;
    }

    /// <summary>Sends a frame, or holds it if it is a notice. Frames to one member keep their order.</summary>
    public void Send(NodeId to, PeerFrame frame, MonotonicTime now)
    {
        _followers.TryGetValue(to, out FollowerState? follower);
        if (frame is RaftFrame { Message: AppendRequest request })
        {
            follower ??= _followers[to] = new FollowerState();
            if (follower.TryHold(frame, request, now)) return;
        }
        else if (follower?.Take() is { } notice)
        {
            send(to, notice);
        }

        send(to, frame);
    }

    /// <summary>Sends all notices that wait.</summary>
    public void Release()
    {
        foreach ((NodeId to, FollowerState follower) in _followers)
            if (follower.Take() is { } notice) send(to, notice);
    }

    private sealed class FollowerState
    {
        private (Term Term, ulong Round) _last;
        private MonotonicTime _busyUntil = MonotonicTime.LongAgo;

        public PeerFrame? Held { get; private set; }

        public MonotonicTime HeldUntil { get; private set; }

        public MonotonicTime ClientWaitsUntil { get; set; } = MonotonicTime.LongAgo;

        /// <summary>Drops the notice that waits, because this request replaces it.</summary>
        public bool TryHold(PeerFrame frame, AppendRequest request, MonotonicTime now)
        {
            // The first request of a round is a heartbeat, and reads may wait for its response.
            bool isNotice = request.Entries.Length == 0 && _last == (request.Term, request.Round);
            bool holds = isNotice && now < _busyUntil && now >= ClientWaitsUntil;
            _last = (request.Term, request.Round);
            if (isNotice) _busyUntil = now + MaxDelay;
            if (Held is null) HeldUntil = now + MaxDelay;
            Held = holds ? frame : null;
            return holds;
        }

        public PeerFrame? Take()
        {
            (PeerFrame? held, Held) = (Held, null);
            return held;
        }
    }
}
