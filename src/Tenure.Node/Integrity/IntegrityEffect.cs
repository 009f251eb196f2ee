using Tenure.Node.Loop;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Integrity;

/// <summary>What the integrity checks request from the driver, or report to it.</summary>
internal abstract record IntegrityEffect;

/// <summary>The driver must hash this root outside the loop, and pass in <see cref="HashComputed"/>.</summary>
internal sealed record ComputeHash(StoreRoot Root) : IntegrityEffect;

internal sealed record HashComputed(ulong Hash) : NodeEvent;

/// <summary>A member, which may be this one, has lost entries up to the one that it had acknowledged.</summary>
internal sealed record LogWentBack(NodeId Member, LogIndex Acknowledged) : IntegrityEffect;

/// <summary>This member leads, and has found different data.</summary>
/// <param name="Member">The member that differs from the majority; none if there is no majority.</param>
/// <param name="Hashes">What each member has responded, for the log.</param>
/// <param name="NeedsAlarm">False if the member stops by itself.</param>
/// <param name="Successor">A voter of the majority that must take over, if this member is the one that differs.</param>
internal sealed record HashMismatch(NodeId Member, LogIndex Index, string Hashes, bool NeedsAlarm, NodeId Successor) : IntegrityEffect;

/// <summary>This member has learned how its data compares with the others'.</summary>
internal sealed record HashChecked(HashResult Result, LogIndex Index, bool MustStop) : IntegrityEffect;
