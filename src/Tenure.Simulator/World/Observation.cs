using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Simulator.Faults;

namespace Tenure.Simulator.World;

/// <summary>
/// An event in the simulated world, for checkers and descriptions. It contains things that no single process can know.
/// </summary>
internal abstract record Observation;

/// <summary>An event at one member.</summary>
internal abstract record NodeObservation(NodeId Node) : Observation;

/// <summary>The member's process has started with the recovered data of its disk.</summary>
/// <param name="Base">The position up to which a snapshot replaces the log.</param>
/// <param name="Entries">The recovered log after <paramref name="Base"/>.</param>
internal sealed record NodeStarted(NodeId Node, HardState State, LogPosition Base, IReadOnlyList<Entry> Entries) : NodeObservation(Node);

/// <summary>The member found its disk damaged and refused to start.</summary>
internal sealed record StartRefused(NodeId Node, string Reason) : NodeObservation(Node);

/// <summary>The member's process has ended. All durable data is on its disk, and perhaps more.</summary>
internal sealed record NodeStopped(NodeId Node, StopCause Cause) : NodeObservation(Node);

internal enum StopCause : byte
{
    /// <summary>
    /// The process was killed. Everything that it had written, synced or not, is still there when it starts again.
    /// </summary>
    Killed,

    /// <summary>The machine lost power. Any possible part of the unsynced data may be lost.</summary>
    PowerLost,

    /// <summary>The disk failed, and the member stopped, as it must.</summary>
    DiskFailed,

    /// <summary>The cluster has removed the member.</summary>
    Removed,
}

/// <summary>
/// A fault has destroyed confirmed data on the member's disk, so the member need not keep its promises any more.
/// </summary>
internal sealed record DiskDamaged(NodeId Node, string What) : NodeObservation(Node);

/// <summary>An older copy has replaced the member's disk.</summary>
internal sealed record DiskPutBack(NodeId Node) : NodeObservation(Node);

internal sealed record NodePaused(NodeId Node) : NodeObservation(Node);

internal sealed record NodeResumed(NodeId Node) : NodeObservation(Node);

internal sealed record RoleChanged(NodeId Node, Role Role, Term Term, NodeId Leader) : NodeObservation(Node);

/// <summary>The member has passed a write to its disk. It is not durable yet.</summary>
internal sealed record WriteIssued(NodeId Node, Write Write) : NodeObservation(Node);

/// <summary>The disk has confirmed a write.</summary>
internal sealed record WriteDurable(NodeId Node, Write Write) : NodeObservation(Node);

/// <summary>The member knows that its log is committed up to this index.</summary>
internal sealed record CommitAdvanced(NodeId Node, LogIndex Commit) : NodeObservation(Node);

/// <summary>The member takes a snapshot of its applied state, and starts to write it.</summary>
internal sealed record SnapshotTaken(NodeId Node, LogPosition Last) : NodeObservation(Node);

/// <summary>A snapshot from another member has replaced this member's log and state.</summary>
internal sealed record SnapshotInstalled(NodeId Node, LogPosition Last) : NodeObservation(Node);

internal sealed record EntryApplied(NodeId Node, Entry Entry) : NodeObservation(Node);

/// <summary>The state of the member's store after it has applied everything up to <paramref name="Applied"/>.</summary>
/// <param name="Revision">The store's revision.</param>
/// <param name="ContentHash">A digest of the whole content, or 0 if none was calculated.</param>
internal sealed record StateReached(NodeId Node, LogIndex Applied, long Revision, ulong ContentHash) : NodeObservation(Node);

internal sealed record FrameSent(NodeId Node, NodeId To, PeerFrame Frame) : NodeObservation(Node);

internal sealed record FrameArrived(NodeId Node, NodeId From, PeerFrame Frame) : NodeObservation(Node);

/// <summary>The connection that a member has dialed loses everything from now on, and nothing notifies the member.</summary>
internal sealed record ConnectionDied(NodeId Node, NodeId Peer) : NodeObservation(Node);

internal sealed record DeadConnectionClosed(NodeId Node, NodeId Peer) : NodeObservation(Node);

/// <summary>A fault begins or ends.</summary>
/// <param name="Victim">The member of the fault. It may be known only when the fault begins, and is null if the fault
/// concerns more than one.</param>
internal sealed record FaultHappened(Fault Fault, NodeId? Victim, bool IsOver) : Observation;

/// <summary>
/// A clock has jumped, or differs from true time more than anybody allows. In this run, guarantees that depend on
/// clocks no longer count.
/// </summary>
internal sealed record ClocksLeftTheBound : Observation;

/// <summary>The faults are over and everything is repaired. From now on, the cluster must make progress.</summary>
internal sealed record Healed : Observation;

/// <summary>A rare situation that no other observation shows. It counts only for <see cref="Coverage"/>.</summary>
internal sealed record SituationReached(string Name) : Observation;
