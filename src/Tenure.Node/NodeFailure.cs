namespace Tenure.Node;

/// <summary>
/// Why a node could not serve a valid request. Members send each other these numbers, so the numbers never change.
/// </summary>
internal enum NodeFailure : byte
{
    /// <summary>No quorum responded in time. If the request was a proposal, it may still be applied later, or never.</summary>
    TimedOut = 1,

    /// <summary>Too many requests are already waiting.</summary>
    TooManyRequests = 2,

    /// <summary>Only the leader can respond, and this member does not lead.</summary>
    NotLeader = 3,

    /// <summary>The chosen member cannot become the leader.</summary>
    BadTransferee = 4,

    /// <summary>The chosen member did not take over in time.</summary>
    TransferTimedOut = 5,

    /// <summary>The node is stopping.</summary>
    Stopped = 6,

    /// <summary>A present or former member already has this id.</summary>
    MemberExists = 7,

    MemberNotFound = 8,

    /// <summary>Another member already has one of the peer URLs.</summary>
    PeerUrlExists = 9,

    /// <summary>The member already has a vote, so it cannot be promoted.</summary>
    NotLearner = 10,

    /// <summary>The learner has not caught up.</summary>
    LearnerNotReady = 11,

    TooManyLearners = 12,

    /// <summary>Without this member, the cluster would have no majority of members that have ever run.</summary>
    NotEnoughStarted = 13,

    TooManyMembers = 14,

    /// <summary>There is no leader, and this member has reason to doubt that it knows the current users and permissions.</summary>
    RulesUnknown = 16,

    /// <summary>The leader has checked the caller, and refuses it. Only a member that has sent a caller gets this.</summary>
    PermissionDenied = 17,

    /// <summary>Too few voters are alive for this change of the members.</summary>
    Unhealthy = 18,

    /// <summary>This member cannot serve now. The request has had no effect, so the client may send it to another member.</summary>
    Unavailable = 19,
}

/// <summary>Passes a <see cref="NodeFailure"/> to the caller that waits for the response.</summary>
internal sealed class NodeException(NodeFailure failure) : Exception($"The node could not serve the request: {failure}.")
{
    public NodeFailure Failure { get; } = failure;
}
