using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Integrity;

/// <summary>The frames with which members find lost log entries and different data (ADR 28).</summary>
internal abstract record IntegrityFrame : PeerFrame;

/// <summary>The leader notifies a follower that its log has lost entries.</summary>
/// <param name="Acknowledged">The last entry that the follower had acknowledged.</param>
/// <param name="Committed">The leader's last committed entry.</param>
internal sealed record LogLostFrame(LogIndex Acknowledged, LogPosition Committed) : IntegrityFrame;

/// <summary>A member asks the leader for a comparison.</summary>
internal sealed record CheckRequestFrame : IntegrityFrame;

/// <summary>
/// The leader of a term requests the hash that the store has when exactly this entry has been applied.
/// </summary>
internal sealed record HashRequestFrame(Term Term, LogIndex Index) : IntegrityFrame;

/// <param name="Applied">The last entry in the hash. If it is not the requested one, the member has no hash for the request.</param>
/// <param name="StopsIfDifferent">Whether the member would stop, so that no alarm is needed.</param>
internal sealed record HashResponseFrame(HashRequestFrame Request, LogIndex Applied, ulong Hash, bool StopsIfDifferent) : IntegrityFrame;

/// <summary>The leader sends a member the result of a comparison.</summary>
internal sealed record HashResultFrame(HashResult Result, LogIndex Index) : IntegrityFrame;

/// <summary>How a member's hash compares with the others. Members send each other these numbers.</summary>
internal enum HashResult : byte
{
    /// <summary>No majority of the voters has responded with one hash.</summary>
    Inconclusive = 0,

    /// <summary>The member has the hash of the majority.</summary>
    Same = 1,

    /// <summary>The majority has another hash.</summary>
    Different = 2,
}
