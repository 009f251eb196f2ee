using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Simulator.Hosts;

/// <summary>A client's request to a member.</summary>
internal abstract record NodeCall;

/// <summary>Sends a command through the log.</summary>
internal sealed record ProposeCall(Command Command) : NodeCall;

/// <summary>Reads at this member, either linearizably after a round with a quorum, or at once from its own state.</summary>
internal sealed record ReadCall(RangeQuery Query, bool IsLinearizable) : NodeCall;

internal sealed record KeepAliveCall(LeaseId Lease) : NodeCall;

internal sealed record TimeToLiveCall(LeaseId Lease) : NodeCall;

/// <summary>Changes the members of the cluster.</summary>
internal sealed record MembershipCall(ConfigurationChange Change) : NodeCall;

/// <summary>Publishes the name of the member that gets this request.</summary>
internal sealed record AttributesCall(string Name) : NodeCall;

/// <summary>Moves the leadership to this member.</summary>
internal sealed record TransferCall(NodeId Target) : NodeCall;

/// <summary>A reply to a client.</summary>
internal abstract record NodeReply;

internal sealed record CommandReply(CommandResult Result) : NodeReply;

internal sealed record LeaseReply(LeaseResponse? Response) : NodeReply;

internal sealed record TransferReply : NodeReply;

internal sealed record AttributesReply : NodeReply;

internal sealed record MembershipReply(IReadOnlyList<Member> Members) : NodeReply;

/// <summary>The member reports a failure. After <see cref="NodeFailure.TimedOut"/>, a proposal may still be applied.</summary>
internal sealed record FailureReply(NodeFailure Failure) : NodeReply;

/// <summary>No process listens on the member's port, so the request had no effect.</summary>
internal sealed record RefusedReply : NodeReply;

/// <summary>The connection broke. The request may have been executed, may be executed later, or never.</summary>
internal sealed record BrokenReply : NodeReply;
