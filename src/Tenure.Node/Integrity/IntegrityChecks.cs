using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Integrity;

/// <summary>The part of <see cref="NodeCore"/> that finds lost log entries and different data (ADR 28).</summary>
internal sealed class IntegrityChecks
{
    private readonly RaftNode _raft;
    private readonly Outbox _outbox;
    private readonly HashReporter _reporter;
    private readonly HashCoordinator _coordinator;

    /// <summary>Frames from this member to itself. There are at most a few for each comparison.</summary>
    private readonly Queue<IntegrityFrame> _own = [];

    public IntegrityChecks(
        HashCheckOptions options,
        RaftOptions timing,
        RaftNode raft,
        AppliedState applied,
        Outbox outbox,
        MonotonicTime now)
    {
        (_raft, _outbox) = (raft, outbox);
        _reporter = new HashReporter(options, raft, applied, outbox.Integrity, Send, timing.ElectionTimeoutMax);
        _coordinator = new HashCoordinator(options, timing, raft, applied, outbox.Integrity, Send, now);
    }

    /// <summary>Returns true if the frame is only for these checks.</summary>
    public bool TryReceive(NodeId from, PeerFrame frame, MonotonicTime now)
    {
        if (frame is not IntegrityFrame own) return false;
        Receive(from, own, now);
        return true;
    }

    /// <summary>This member leads, and has noticed that a follower's log went back.</summary>
    public void Report(LostLog lost)
    {
        _outbox.Integrity.Add(new LogWentBack(lost.Follower, lost.Acknowledged));
        Send(lost.Follower, new LogLostFrame(lost.Acknowledged, lost.Committed));
    }

    /// <inheritdoc cref="HashReporter.Applied"/>
    public void Applied() => _reporter.Applied();

    public void Computed(HashComputed computed) => _reporter.Computed(computed.Hash);

    /// <summary>Must be called at the end of each batch, when all committed entries have been applied.</summary>
    public void Advance(MonotonicTime now)
    {
        _reporter.Advance(now);
        ReceiveOwn(now);
        _coordinator.Advance(now);
        ReceiveOwn(now);
    }

    private void ReceiveOwn(MonotonicTime now)
    {
        while (_own.TryDequeue(out IntegrityFrame? frame)) Receive(_raft.Id, frame, now);
    }

    private void Receive(NodeId from, IntegrityFrame frame, MonotonicTime now)
    {
        switch (frame)
        {
            case LogLostFrame lost:
                _raft.RequireEntry(lost.Committed);
                _outbox.Integrity.Add(new LogWentBack(_raft.Id, lost.Acknowledged));
                break;
            case CheckRequestFrame:
                _coordinator.Requested(from);
                break;
            case HashRequestFrame request:
                if (_raft.Role != Role.Leader) _coordinator.Began(now);
                _reporter.Receive(from, request);
                break;
            case HashResponseFrame response:
                _coordinator.Receive(from, response, now);
                break;
            case HashResultFrame result:
                _reporter.Receive(result);
                break;
        }
    }

    private void Send(NodeId to, IntegrityFrame frame)
    {
        if (to == _raft.Id) _own.Enqueue(frame);
        else _outbox.Send(to, frame);
    }
}
