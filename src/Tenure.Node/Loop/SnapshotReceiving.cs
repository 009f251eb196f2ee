using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>Receives a snapshot from the leader, and keeps it until the protocol installs it.</summary>
internal sealed class SnapshotReceiving(Outbox outbox)
{
    /// <summary>
    /// The most parts in progress. This is more than a sender may send without a response. Further parts are dropped,
    /// and sent again.
    /// </summary>
    private const int MaxUnderWay = 16;

    private int _underWay;

    /// <summary>A snapshot that is complete and durable here, and newer than the applied state.</summary>
    private NodeSnapshot? _whole;

    /// <summary>
    /// The snapshots that the protocol may install in this batch. While it installs one, another may become complete.
    /// </summary>
    private readonly Dictionary<LogPosition, NodeSnapshot> _admitted = [];

    public void Receive(NodeId from, SnapshotPartFrame part, LogIndex applied)
    {
        if (IsHere(part.Snapshot, applied))
        {
            outbox.Send(from, new SnapshotPartResponseFrame(part.Snapshot, part.Total));
        }
        else if (_underWay < MaxUnderWay)
        {
            // A complete snapshot that was never installed must not stay in memory beside the store and the next one.
            if (_whole?.Last.Index < part.Snapshot.Index) _whole = null;
            _underWay++;
            outbox.SnapshotTasks.Add(new ReceiveSnapshotPart(from, part.Snapshot, part.Offset, part.Bytes, part.Total));
        }
    }

    public void Received(SnapshotPartReceived part)
    {
        _underWay--;
        if (part.Fault is { } fault) outbox.Incidents.Add(new CoreIncident(IncidentKind.SnapshotRejected, part.From, fault));
        if (part.Whole is { } whole) _whole = whole;
        outbox.Send(part.From, new SnapshotPartResponseFrame(part.Snapshot, part.Next));
    }

    /// <summary>
    /// Whether the protocol may get the message about this snapshot. The snapshot must be durable here, or not needed.
    /// </summary>
    public bool TryAdmit(LogPosition snapshot, LogIndex applied)
    {
        if (_whole?.Last == snapshot) _admitted[snapshot] = _whole;
        return IsHere(snapshot, applied);
    }

    /// <summary>Returns the content of a snapshot that <see cref="TryAdmit"/> has accepted.</summary>
    public NodeSnapshot Admitted(LogPosition snapshot) => _admitted[snapshot];

    /// <summary>Ends the batch, and removes snapshots that are no longer needed.</summary>
    public void Applied(LogIndex applied)
    {
        _admitted.Clear();
        if (_whole?.Last.Index <= applied) _whole = null;
    }

    private bool IsHere(LogPosition snapshot, LogIndex applied) => snapshot.Index <= applied || _whole?.Last == snapshot;
}
