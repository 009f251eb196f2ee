using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Measures the delays from which an automatic election timeout follows, and gives the result to the protocol (ADR 39).
/// Every member measures its own stalls and syncs. A follower also measures how late the leader's heartbeats are. A leader
/// measures the round trip to a quorum, and announces its timeout, below which no follower goes.
/// </summary>
internal sealed class TimeoutHandler(RaftNode raft, RaftOptions options, TimeoutTuning limits, Outbox outbox, MonotonicTime started)
{
    /// <summary>A sync counts only with a third of its time, because it delays elections, but no heartbeats.</summary>
    private const int SyncDivisor = 3;

    private readonly TimeoutTuner _tuner = new(limits, started);

    /// <summary>The last leader's announcement. Without one, the leader may send heartbeats at the default interval.</summary>
    private TimingFrame? _announced;

    /// <summary>When the last request of a leader arrived.</summary>
    private (Term Term, MonotonicTime At)? _received;

    /// <summary>The heartbeat round whose round trip is being measured.</summary>
    private (ulong Round, MonotonicTime Began)? _probe;

    private MonotonicTime _announcementDue = MonotonicTime.LongAgo;
    private Role _role;

    /// <summary>This member's own stall is one delay. It must not count again as a late heartbeat or a slow round trip.</summary>
    public void Stalled(TimeSpan stall)
    {
        _tuner.Observe(stall);
        (_received, _probe) = (null, null);
    }

    public void Synced(TimeSpan duration) => _tuner.Observe(duration / SyncDivisor);

    /// <summary>The protocol has handled this message.</summary>
    public void Received(Message message, MonotonicTime now)
    {
        if (message is not (AppendRequest or Heartbeat) || message.Term != raft.Term) return;
        if (_announced?.Term != message.Term) _announced = null;
        if (_received is { } last && last.Term == message.Term)
            _tuner.Observe(now - last.At - (_announced?.HeartbeatInterval ?? options.HeartbeatInterval));
        _received = (message.Term, now);
    }

    public void Received(NodeId from, TimingFrame frame)
    {
        if (from == raft.Leader && frame.Term == raft.Term) _announced = frame;
    }

    public void Became(RoleChange change)
    {
        if (_role == Role.Candidate && change.Cause == RoleCause.ElectionUndecided) _tuner.BackOff(raft.ElectionTimeout);
        if (change.Role == Role.Leader) (_announced, _announcementDue) = (null, MonotonicTime.LongAgo);
        (_role, _probe) = (change.Role, null);
    }

    /// <summary>The protocol sends this message.</summary>
    public void Sent(Message message, MonotonicTime now)
    {
        // The response to entries would also wait for a sync.
        if (message is not AppendRequest { Entries.Length: 0 } request || raft.Role != Role.Leader) return;
        if (_probe is null && request.Round > raft.ConfirmedRound) _probe = (request.Round, now);
    }

    /// <summary>Updates the timeout. Call this before the protocol checks its deadlines.</summary>
    public void Tune(MonotonicTime now)
    {
        if (_probe is { } probe && raft.ConfirmedRound >= probe.Round)
        {
            _tuner.Observe(now - probe.Began);
            _probe = null;
        }

        _tuner.Update(now);
        TimeSpan min = raft.Role == Role.Leader ? TimeSpan.Zero : _announced?.ElectionTimeout ?? options.ElectionTimeoutMax;
        raft.Tune(_tuner.Timeout > min ? _tuner.Timeout : min, now);
    }

    /// <summary>Announces a leader's timeout. It travels with other frames, so it needs no packet and no deadline of its own.</summary>
    public void Announce(MonotonicTime now)
    {
        if (raft.Role != Role.Leader || now < _announcementDue || outbox.Frames.Count == 0) return;
        _announcementDue = now + limits.HeartbeatInterval;
        var frame = new TimingFrame(raft.Term, limits.HeartbeatInterval, _tuner.Timeout);
        foreach (ClusterMember member in raft.Configuration.Members)
            if (member.Id != raft.Id) outbox.Send(member.Id, frame);
    }
}
