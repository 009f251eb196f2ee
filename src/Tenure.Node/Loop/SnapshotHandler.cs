using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Decides when this member takes a snapshot, which entries the log may then remove, and which members get the
/// snapshot. The work itself is done outside the loop.
/// </summary>
internal sealed class SnapshotHandler(SnapshotPolicy policy, RaftNode raft, AppliedState applied, Outbox outbox, TimeSpan timeout)
{
    private readonly SnapshotSending _sending = new(outbox, timeout);
    private readonly SnapshotReceiving _receiving = new(outbox);

    /// <summary>The snapshot that is being written; null if there is none.</summary>
    private LogBase? _saving;
    private LogIndex _newest = applied.Last.Index;
    private long _bytesSince;

    /// <summary>The part of <see cref="_bytesSince"/> that was applied since entries last left the memory.</summary>
    private long _bytesInMemory;

    private bool _isDamaged;

    /// <summary>The messages for followers that need the next snapshot, because the newest ends before the log in memory.</summary>
    private readonly SortedDictionary<NodeId, InstallSnapshot> _awaited = [];

    /// <summary>Who waits for a snapshot of the present state, and who for the one that is being written.</summary>
    private readonly List<ClientDefragment> _defragmentRequests = [];
    private readonly List<ClientDefragment> _served = [];

    public MonotonicTime NextDeadline => _sending.NextDeadline;

    /// <summary>
    /// Whether new entries must wait until the end of a snapshot or of a long entry lets the log drop old ones. Otherwise they
    /// never wait, because it may take a new entry to commit the old ones.
    /// </summary>
    public bool IsLogFull => (_saving is not null || applied.IsBusy) && raft.LogBytes >= policy.MaxLogBytes;

    /// <summary>Whether a leader may append proposals.</summary>
    public bool HasRoomForProposals => raft.PendingBytes < policy.MaxPendingBytes && !IsLogFull;

    private LogBase AppliedBase => new(applied.Last, applied.Members.Configuration);

    public void Applied(in Entry entry)
    {
        _bytesSince += entry.MemoryBytes;
        _bytesInMemory += entry.MemoryBytes;
    }

    /// <summary>Takes a snapshot if the log has grown enough since the last one. Until then, only the disk keeps all of the log.</summary>
    public void TakeIfDue()
    {
        _receiving.Applied(applied.Last.Index);
        if (_saving is not null) return;
        ulong entries = applied.Last.Index.Value - _newest.Value;
        bool isNeeded = _defragmentRequests.Count > 0 || _awaited.Count > 0 || _isDamaged;
        if (isNeeded || policy.IsDue(entries, _bytesSince, applied.Root.Size))
        {
            Save();
        }
        else if (_bytesInMemory >= policy.Bytes)
        {
            _bytesInMemory = 0;
            Compact(AppliedBase);
        }
    }

    public void Save()
    {
        _served.AddRange(_defragmentRequests);
        _defragmentRequests.Clear();
        _saving = AppliedBase;
        (_bytesSince, _bytesInMemory, _isDamaged) = (0, 0, false);
        outbox.SnapshotTasks.Add(new SaveSnapshot(applied.Capture(), KeepFrom: Needed(applied.Last.Index)));
    }

    /// <summary>
    /// The snapshot is durable, so now the log on the disk may remove entries. If a newer snapshot had arrived from another
    /// member, this one was not written, and cannot be sent.
    /// </summary>
    private void Saved(SnapshotSaved happened, MonotonicTime now)
    {
        LogBase saved = _saving!;
        _saving = null;
        foreach (ClientDefragment request in _served) request.Succeed(true);
        _served.Clear();
        InstallSnapshot[] awaited = [.. _awaited.Values];
        _awaited.Clear();
        if (!happened.IsWritten) return;

        _newest = LogIndex.Larger(_newest, saved.Last.Index);
        outbox.FirstNeeded = Compact(saved).Next;

        // By the time that the protocol asks again, further entries may have left the memory.
        foreach (InstallSnapshot message in awaited) _sending.Begin(message with { Snapshot = saved }, now);
    }

    /// <summary>
    /// Removes applied entries from the memory, and returns the last of them. It keeps the entries after a snapshot that is
    /// being sent, because the receiver needs them next. If they are too many, the transfer starts again with a newer one.
    /// </summary>
    private LogIndex Compact(LogBase state)
    {
        LogIndex last = state.Last.Index;
        long later = raft.BytesAfter(last);
        _sending.StopBefore(LogIndex.Smaller(last, raft.LowestWithin(later + policy.MaxCatchUpBytes)));
        LogIndex byCount = new(last.Value - Math.Min(last.Value, policy.KeptEntries));
        LogIndex through = Needed(LogIndex.Smaller(last, LogIndex.Larger(byCount, raft.LowestWithin(later + policy.KeptBytes))));
        raft.Compact(state, through);
        return through;
    }

    /// <summary>Takes a snapshot soon, and responds when it is durable.</summary>
    public void Enqueue(ClientDefragment request) => _defragmentRequests.Add(request);

    public void FailAll(NodeFailure failure)
    {
        foreach (ClientDefragment request in _defragmentRequests.Concat(_served)) request.Fail(failure);
        _defragmentRequests.Clear();
        _served.Clear();
    }

    /// <summary>
    /// Starts to send a snapshot. The protocol's message waits until the snapshot is durable at its receiver. If the entries
    /// have left the memory without a snapshot, one is first written, but only for a follower that responds.
    /// </summary>
    public void Send(InstallSnapshot message, MonotonicTime now)
    {
        if (message.Snapshot.Last.Index <= _newest || _sending.IsSendingTo(message.To)) _sending.Begin(message, now);
        else if (!raft.IsSilent(message.To, now)) _awaited[message.To] = message;
    }

    public void Receive(NodeId from, SnapshotPartFrame part) => _receiving.Receive(from, part, applied.Last.Index);

    public void Receive(NodeId from, SnapshotPartResponseFrame response, MonotonicTime now) => _sending.HandleResponse(from, response, now);

    public void Handle(SnapshotResult result, MonotonicTime now)
    {
        switch (result)
        {
            case SnapshotSaved saved:
                Saved(saved, now);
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
    /// Whether the protocol may get the message about a snapshot. The snapshot must be durable here, or not needed. It cannot
    /// replace the store while a long entry changes that, so the leader then has to repeat the message.
    /// </summary>
    public bool TryAdmit(LogPosition snapshot) => applied.LongEntry is null && _receiving.TryAdmit(snapshot, applied.Last.Index);

    /// <summary>Returns the content of the snapshot that the protocol installs now.</summary>
    public NodeSnapshot Take(LogBase installed)
    {
        NodeSnapshot snapshot = _receiving.Admitted(installed.Last);
        _newest = LogIndex.Larger(_newest, snapshot.Last.Index);
        (_bytesSince, _bytesInMemory) = (0, 0);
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

    public void ExpireOverdue(MonotonicTime now) => _sending.ExpireOverdue(raft, now);

    /// <summary>Stops sending snapshots, because this member no longer leads.</summary>
    public void StopSending()
    {
        _sending.Stop();
        _awaited.Clear();
    }

    private LogIndex Needed(LogIndex index) => _sending.Oldest is { } sent ? LogIndex.Smaller(sent, index) : index;
}
