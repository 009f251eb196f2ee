using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Streams snapshots to followers that are too far behind. Only a few parts are on their way to each follower, and the
/// loop only passes them on. The protocol's own message follows when the whole snapshot is durable at the receiver.
/// </summary>
internal sealed class SnapshotSending(Outbox outbox, TimeSpan timeout)
{
    /// <summary>The most parts that one follower may have without a response.</summary>
    private const int PartsUnderWay = 4;

    /// <summary>
    /// After this many timeouts without progress, the transfer is given up, and the protocol requests it again.
    /// </summary>
    private const int MaxStalls = 20;
    private const int MaxRestarts = 3;

    /// <summary>The most parts that wait for this member's own disk. Further ones are requested after a timeout.</summary>
    private const int MaxReads = 64;

    private readonly SortedDictionary<NodeId, Stream> _streams = [];
    private int _reads;
    private bool _isChecking;

    public MonotonicTime NextDeadline => _streams.Count == 0 ? MonotonicTime.Never : _streams.Values.Min(stream => stream.Deadline);

    /// <summary>
    /// The end of the oldest snapshot that is being sent, or null. This snapshot and the log after it must stay.
    /// </summary>
    public LogIndex? Oldest => _streams.Count == 0 ? null : _streams.Values.Min(stream => stream.Snapshot.Index);

    public bool IsSendingTo(NodeId follower) => _streams.ContainsKey(follower);

    /// <summary>
    /// The protocol wants to send a snapshot to a follower. If that is already happening, no part is repeated.
    /// </summary>
    public void Begin(InstallSnapshot message, MonotonicTime now)
    {
        if (_streams.TryGetValue(message.To, out Stream? stream))
        {
            if (stream.Snapshot == message.Snapshot.Last) stream.Message = message;
            if (stream.IsDelivered) outbox.Send(message.To, new RaftFrame(stream.Message));
            return;
        }

        _streams.Add(message.To, stream = new Stream(message) { BegunAt = now, Deadline = now + timeout });
        outbox.SentSnapshots.With(message.To).Began();
        RequestParts(stream);
    }

    /// <param name="round">The leader's present heartbeat round.</param>
    public void Read(SnapshotPartRead part, ulong round)
    {
        _reads--;
        if (!_streams.TryGetValue(part.To, out Stream? stream) || stream.Snapshot != part.Snapshot || stream.IsDelivered) return;
        if (part.Total == 0) Check(stream);
        if (part.Total == 0) Remove(stream);
        else outbox.Send(part.To, new SnapshotPartFrame(part.Snapshot, part.Offset, part.Total, part.Bytes));
        stream.Total = part.Total;
        stream.OnLinkSince = round;
    }

    /// <summary>The receiver says how much it has. If this is less than before, it has lost the data.</summary>
    public void HandleResponse(NodeId from, SnapshotPartResponseFrame response, MonotonicTime now)
    {
        if (!_streams.TryGetValue(from, out Stream? stream) || stream.Snapshot != response.Snapshot || stream.IsDelivered) return;
        if (response.Next < 0 || response.Next > stream.Total || stream.Total == 0) return;
        if (response.Next == stream.Total)
        {
            stream.IsDelivered = true;
            outbox.SentSnapshots.With(from).Completed(now - stream.BegunAt);
            stream.Deadline = now + timeout;
            outbox.Send(from, new RaftFrame(stream.Message));
            return;
        }

        // The receiver has discarded the whole file. The fault may be on either side.
        if (response.Next == 0 && stream.Requested >= stream.Total) Check(stream);
        if (response.Next == stream.Acknowledged) return;
        bool isProgress = response.Next > stream.Acknowledged;
        if (isProgress) (stream.Stalls, stream.Deadline) = (0, now + timeout);
        if (!isProgress && response.Next == 0 && ++stream.Restarts > MaxRestarts)
        {
            // A snapshot that is never complete at the receiver must not be sent forever.
            Abandon(stream, "the member has discarded it several times");
            return;
        }

        stream.Requested = isProgress ? Math.Max(stream.Requested, response.Next) : response.Next;
        stream.Acknowledged = response.Next;
        RequestParts(stream);
    }

    /// <summary>
    /// A follower has responded to an AppendEntries of this round. That request travels behind the parts of earlier rounds, so
    /// these have arrived or are lost, however slow the link is.
    /// </summary>
    public void RoundArrived(NodeId from, ulong round, MonotonicTime now)
    {
        if (!_streams.TryGetValue(from, out Stream? stream) || !(round > stream.OnLinkSince)) return;
        stream.OnLinkSince = null;

        // The receiver has yet to store them.
        stream.Deadline = now + timeout;
    }

    /// <summary>A follower has the log up to this entry.</summary>
    public void Accepted(NodeId from, LogIndex match)
    {
        if (_streams.TryGetValue(from, out Stream? stream) && stream.IsDelivered && match >= stream.Snapshot.Index) _streams.Remove(from);
    }

    /// <summary>If parts or responses were lost, continues with what the receiver certainly has.</summary>
    public void ExpireOverdue(RaftNode raft, MonotonicTime now)
    {
        foreach (Stream stream in _streams.Values.Where(stream => stream.Deadline <= now).ToArray())
        {
            if (stream.IsDelivered)
            {
                _streams.Remove(stream.Message.To);
                continue;
            }

            stream.Deadline = now + timeout;
            bool isOnLink = stream.OnLinkSince is not null;
            if (isOnLink && !raft.IsSilent(stream.Message.To, now)) continue;
            if (++stream.Stalls > MaxStalls)
            {
                Abandon(stream, _reads > 0 ? "this leader's disk does not deliver it" : "the member does not acknowledge its parts");
            }
            else if (!isOnLink && _reads == 0)
            {
                stream.Requested = stream.Acknowledged;
                RequestParts(stream);
            }
        }
    }

    /// <summary>Stops, because another member leads now, or nobody.</summary>
    public void Stop()
    {
        foreach (Stream stream in _streams.Values.ToArray()) Remove(stream);
    }

    /// <summary>Gives up the transfers of snapshots that end before this index. The protocol then requests a newer one.</summary>
    public void StopBefore(LogIndex index)
    {
        foreach (Stream stream in _streams.Values.Where(stream => stream.Snapshot.Index < index).ToArray())
            Abandon(stream, "more was written meanwhile than the log can keep");
    }

    /// <summary>Ends the transfers of a damaged snapshot. The protocol then requests its replacement.</summary>
    public void Checked(SnapshotChecked result)
    {
        _isChecking = false;
        if (result.Fault is not { } fault) return;
        outbox.Incidents.Add(new CoreIncident(IncidentKind.SnapshotDamaged, NodeId.None, fault));
        foreach (Stream stream in _streams.Values.Where(stream => stream.Snapshot == result.Snapshot).ToArray()) Remove(stream);
    }

    private void Check(Stream stream)
    {
        if (!_isChecking) outbox.SnapshotTasks.Add(new CheckSnapshot(stream.Snapshot));
        _isChecking = true;
    }

    private void Remove(Stream stream)
    {
        _streams.Remove(stream.Message.To);
        outbox.SentSnapshots.With(stream.Message.To).Ended();
    }

    private void Abandon(Stream stream, string reason)
    {
        Remove(stream);
        outbox.Incidents.Add(new CoreIncident(IncidentKind.SnapshotAbandoned, stream.Message.To, reason));
    }

    private void RequestParts(Stream stream)
    {
        // After a timeout, one part finds out what is missing. The receiver may only be waiting for its disk.
        long end = stream.Acknowledged + ((stream.Stalls == 0 ? PartsUnderWay : 1) * SnapshotTask.MaxPartBytes);

        // The length of the file is known after the first part.
        if (stream.Total == 0) end = SnapshotTask.MaxPartBytes;
        else end = Math.Min(end, stream.Total);
        for (; stream.Requested < end && _reads < MaxReads; stream.Requested += SnapshotTask.MaxPartBytes, _reads++)
            outbox.SnapshotTasks.Add(new ReadSnapshotPart(stream.Message.To, stream.Snapshot, stream.Requested));
    }

    private sealed class Stream(InstallSnapshot message)
    {
        public InstallSnapshot Message { get; set; } = message;

        public LogPosition Snapshot => Message.Snapshot.Last;

        /// <summary>The length of the file; 0 if it is not known yet.</summary>
        public long Total { get; set; }

        /// <summary>How much the receiver has.</summary>
        public long Acknowledged { get; set; }

        /// <summary>The position from which nothing was sent yet.</summary>
        public long Requested { get; set; }

        /// <summary>The round in which the last part was sent; null if no part can still be on its way.</summary>
        public ulong? OnLinkSince { get; set; }

        /// <summary>
        /// Whether the receiver has the whole file. Until it has installed that, the protocol still requests the newest snapshot,
        /// which must not start another transfer.
        /// </summary>
        public bool IsDelivered { get; set; }

        public MonotonicTime BegunAt { get; init; }

        public MonotonicTime Deadline { get; set; }

        public int Stalls { get; set; }

        /// <summary>How many times the receiver had to start again.</summary>
        public int Restarts { get; set; }
    }
}
