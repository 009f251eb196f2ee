using Tenure.Node.Leases;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Peers;

/// <summary>The frames between members. Any frame may be lost, so a sender that needs a response must retry.</summary>
internal abstract record PeerFrame
{
    /// <summary>
    /// Whether the frame overtakes the others, on the link and in the receiver's inbox (ADR 73). Such a frame must be short,
    /// and must not rely on any other frame having arrived.
    /// </summary>
    public virtual bool IsUrgent => false;
}

/// <summary>A message of the Raft protocol.</summary>
internal sealed record RaftFrame(Message Message) : PeerFrame
{
    /// <summary>Even an empty AppendEntries stays behind the entries, because it checks that they have arrived.</summary>
    public override bool IsUrgent => Message is not (AppendRequest or InstallSnapshot);
}

/// <summary>Shows that the connection is alive. It belongs to the connection, and the node never sees it.</summary>
internal sealed record KeepAliveFrame : PeerFrame
{
    public static KeepAliveFrame Instance { get; } = new();
}

/// <summary>The present timing of a leader whose election timeout is automatic.</summary>
internal sealed record TimingFrame(Term Term, TimeSpan HeartbeatInterval, TimeSpan ElectionTimeout) : PeerFrame
{
    /// <summary>No valid settings lead to a longer time.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(100);
}

/// <summary>Proposals for the leader.</summary>
/// <param name="Term">
/// The only term in which the leader may append them. If an entry of a later term is applied without them, their sender
/// knows that they are lost, and may propose them again.
/// </param>
internal sealed record ProposalFrame(Term Term, ReadOnlyMemory<byte>[] Envelopes) : PeerFrame;

/// <summary>A question about a lease. Only the leader can respond to it, because only the leader's clock counts for leases.</summary>
internal sealed record LeaseQuestionFrame(ulong Question, LeaseQuery Query) : PeerFrame
{
    public override bool IsUrgent => true;
}

/// <param name="Remaining">The remaining time of the lease in whole seconds, rounded down; -1 if the lease does not
/// exist.</param>
/// <param name="Revision">The leader's revision.</param>
internal sealed record LeaseResponseFrame(ulong Question, long Granted, long Remaining, Revision Revision) : PeerFrame
{
    /// <summary>Whether the leader's rules refuse the caller. The response then says nothing about the lease.</summary>
    public bool IsRefused { get; init; }

    public override bool IsUrgent => true;
}

/// <summary>A part of a snapshot's file, from a leader to a follower that is too far behind for the log.</summary>
/// <param name="Snapshot">The last entry in the snapshot.</param>
/// <param name="Total">The length of the whole file.</param>
internal sealed record SnapshotPartFrame(LogPosition Snapshot, long Offset, long Total, ReadOnlyMemory<byte> Bytes) : PeerFrame;

/// <param name="Next">How much of the file the receiver has. It is the whole length when the snapshot is durable there,
/// or not needed.</param>
internal sealed record SnapshotPartResponseFrame(LogPosition Snapshot, long Next) : PeerFrame
{
    public override bool IsUrgent => true;
}

/// <summary>A request to the leader to change the membership.</summary>
/// <param name="IsRepeated">Whether a leader got the request before.</param>
internal sealed record MembershipFrame(ulong Number, ConfigurationChange Change, bool IsRepeated, Caller Caller) : PeerFrame;

/// <param name="Refusal">The reason for a refusal; null if the change has begun.</param>
/// <param name="Begun">The entry that begins the change.</param>
internal sealed record MembershipResponseFrame(ulong Number, NodeFailure? Refusal, LogIndex Begun) : PeerFrame;

internal enum LeaseQuestionKind : byte
{
    /// <summary>Renew the lease for its full time.</summary>
    KeepAlive = 1,

    /// <summary>Return only the remaining time.</summary>
    TimeToLive = 2,

    /// <summary>Return only whether a key exists. A candidate checks its key with each renewal.</summary>
    KeyExists = 3,
}
