using Tenure.Node.Observation;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>Measures how long this member takes to get and apply what it knows to be committed.</summary>
internal sealed class LagMonitor(RaftNode raft, Outbox outbox)
{
    private static readonly TimeSpan ReportedLag = TimeSpan.FromSeconds(2);

    private LogIndex _committed;

    /// <summary>The entry that is being timed, and since when it is known to be committed.</summary>
    private (LogIndex Index, MonotonicTime Since) _timed;
    private TimeSpan _lastLag;

    /// <summary>The time of the last batch, if a long entry was being applied after it.</summary>
    private MonotonicTime? _excusedFrom;
    private MonotonicTime _reportDue = MonotonicTime.LongAgo;

    public bool IsBehind { get; private set; }

    /// <summary>How long the last timed entry took, or the present one if that is longer; zero if the member is not behind.</summary>
    public TimeSpan Lag { get; private set; }

    public void Received(Message message)
    {
        if (message is AppendRequest request) _committed = LogIndex.Larger(_committed, request.Commit);
        if (message is Heartbeat heartbeat) _committed = LogIndex.Larger(_committed, heartbeat.Commit);
    }

    /// <param name="awaitsLongEntry">See <see cref="NodeStatus.AwaitsLongEntry"/>.</param>
    public void Advance(LogIndex applied, bool awaitsLongEntry, MonotonicTime now)
    {
        if (_excusedFrom is { } from) _timed.Since += now - from;
        _excusedFrom = awaitsLongEntry ? now : null;
        bool wasBehind = IsBehind;
        _committed = LogIndex.Larger(_committed, raft.CommitIndex);
        IsBehind = raft.Leader != NodeId.None && applied < _committed;
        TimeSpan waited = wasBehind && IsBehind ? now - _timed.Since : TimeSpan.Zero;
        if (!wasBehind || !IsBehind || applied >= _timed.Index) (_timed, _lastLag) = ((_committed, now), waited);
        Lag = waited > _lastLag ? waited : _lastLag;

        if (Lag < ReportedLag || now < _reportDue) return;
        _reportDue = now + ReportedLag;
        outbox.Incidents.Add(new CoreIncident(IncidentKind.MemberLags, NodeId.None));
    }
}
