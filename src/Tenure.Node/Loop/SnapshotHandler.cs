using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Decides when this member takes a snapshot, which entries the log may then remove, and which members get the
/// snapshot. The work itself is done outside the loop.
/// </summary>
internal sealed class SnapshotHandler(SnapshotPolicy policy, LogIndex newest, Outbox outbox, TimeSpan timeout)
{
    private readonly SnapshotSending _sending = new(outbox, timeout);
    private readonly SnapshotReceiving _receiving = new(outbox);

    /// <summary>The snapshot that is being written; null if there is none.</summary>
    private LogBase? _saving;
    private LogIndex _newest = newest;
    private long _bytesSince;
    private bool _isDamaged;

    /// <summary>Who waits for a snapshot of the present state, and who for the one that is being written.</summary>
    private readonly List<ClientDefragment> _defragmentRequests = [];
    private readonly List<ClientDefragment> _served = [];

    public MonotonicTime NextDeadline => _sending.NextDeadline;

    public void Applied(in Entry entry) => _bytesSince += entry.MemoryBytes;

    /// <summary>
    /// Whether new entries must wait until the snapshot that is being written lets the log drop old ones. Without such a
    /// snapshot they never wait, because it may take a new entry to commit the old ones.
    /// </summary>
    public bool IsLogFull(RaftNode raft) => _saving is not null && raft.LogBytes >= policy.MaxLogBytes;

    /// <summary>Whether a leader may append proposals.</summary>
    public bool HasRoomForProposals(RaftNode raft) => raft.PendingBytes < policy.MaxPendingBytes && !IsLogFull(raft);

    /// <summary>Takes a snapshot if the log has grown enough since the last one.</summary>
    public void TakeIfDue(AppliedState applied)
    {
        _receiving.Applied(applied.Last.Index);
        bool isDue = _defragmentRequests.Count > 0
            || _isDamaged
            || applied.Last.Index.Value - _newest.Value >= policy.Entries
            || _bytesSince >= policy.Bytes;
        if (!isDue || _saving is not null) return;
        _served.AddRange(_defragmentRequests);
        _defragmentRequests.Clear();
        Save(applied);
    }

    public void Save(AppliedState applied)
    {
        _saving = new LogBase(applied.Last, applied.Members.Configuration);
        _bytesSince = 0;
        _isDamaged = false;
        outbox.SnapshotTasks.Add(new SaveSnapshot(applied.Capture(), KeepFrom: Needed(applied.Last.Index)));
    }

    /// <summary>
    /// The snapshot is durable, so now the log may remove entries. It keeps the entries after a snapshot that is being
    /// sent, because the receiver needs them next. If they are too many, the transfer starts again with this snapshot. If
    /// a newer snapshot had arrived from another member, this one was not written, and cannot be sent.
    /// </summary>
    private void Saved(SnapshotSaved happened, RaftNode raft)
    {
        LogBase saved = _saving!;
        _saving = null;
        foreach (ClientDefragment request in _served) request.Succeed(true);
        _served.Clear();
        if (!happened.IsWritten) return;

        _newest = LogIndex.Larger(_newest, saved.Last.Index);
        LogIndex last = saved.Last.Index;
        long later = raft.BytesAfter(last);
        _sending.StopBefore(LogIndex.Smaller(last, raft.LowestWithin(later + policy.MaxCatchUpBytes)));
        LogIndex byCount = new(last.Value - Math.Min(last.Value, policy.KeptEntries));
        LogIndex through = Needed(LogIndex.Smaller(last, LogIndex.Larger(byCount, raft.LowestWithin(later + policy.KeptBytes))));
        raft.Compact(saved, through);
        outbox.FirstNeeded = through.Next;
    }

    /// <summary>Takes a snapshot soon, and responds when it is durable.</summary>
    public void Enqueue(ClientDefragment request) => _defragmentRequests.Add(request);

    public void FailAll(NodeFailure failure)
    {
        foreach (ClientDefragment request in _defragmentRequests.Concat(_served)) request.Fail(failure);
        _defragmentRequests.Clear();
        _served.Clear();
    }

    /// <summary>Starts to send a snapshot. The protocol's message waits until the snapshot is durable at its receiver.</summary>
    public void Send(InstallSnapshot message, MonotonicTime now) => _sending.Begin(message, now);

    public void Receive(NodeId from, SnapshotPartFrame part, AppliedState applied) => _receiving.Receive(from, part, applied.Last.Index);

    public void Receive(NodeId from, SnapshotPartResponseFrame response, MonotonicTime now) => _sending.HandleResponse(from, response, now);

    public void Handle(SnapshotResult result, RaftNode raft)
    {
        switch (result)
        {
            case SnapshotSaved saved:
                Saved(saved, raft);
                break;
            case SnapshotPartRead read:
                _sending.Read(read, raft.Round);
                break;
            case SnapshotPartReceived received:
                _receiving.Received(received);
                break;
            case SnapshotChecked check:
                _sending.Checked(check);
                _isDamaged |= check.Fault is not null;
                break;
        }
    }

    /// <summary>
    /// Whether the protocol may get the message about a snapshot. The snapshot must be durable here, or not needed.
    /// </summary>
    public bool TryAdmit(LogPosition snapshot, AppliedState applied) => _receiving.TryAdmit(snapshot, applied.Last.Index);

    /// <summary>Returns the content of the snapshot that the protocol installs now.</summary>
    public NodeSnapshot Take(LogBase installed)
    {
        NodeSnapshot snapshot = _receiving.Admitted(installed.Last);
        _newest = LogIndex.Larger(_newest, snapshot.Last.Index);
        _bytesSince = 0;
        outbox.FirstNeeded = snapshot.Last.Index.Next;
        return snapshot;
    }

    /// <summary>Sees every message of the present term.</summary>
    public void Received(Message message, MonotonicTime now)
    {
        if (message is AppendRejected rejected) _sending.RoundArrived(message.From, rejected.Round, now);
        if (message is not AppendAccepted accepted) return;
        _sending.RoundArrived(message.From, accepted.Round, now);
        _sending.Accepted(message.From, accepted.Match);
    }

    public void ExpireOverdue(RaftNode raft, MonotonicTime now) => _sending.ExpireOverdue(raft, now);

    /// <summary>Stops sending snapshots, because this member no longer leads.</summary>
    public void StopSending() => _sending.Stop();

    private LogIndex Needed(LogIndex index) => _sending.Oldest is { } sent ? LogIndex.Smaller(sent, index) : index;
}
