namespace Tenure.Raft;

/// <summary>How a member in any role responds to candidates, and how it starts its own campaign.</summary>
internal static class Voting
{
    public static RoleState Campaign(RaftState state, RoleCause cause, RaftCall call) =>
        state.Options.PreVote
            ? PreCandidate.Enter(state, cause, call)
            : Candidate.Enter(state, cause, call);

    /// <summary>
    /// Whether to hold back votes because a leader is alive (dissertation §4.2.3). Without CheckQuorum, a leader may
    /// continue although it has lost its quorum. Holding back votes for it could then block a connected quorum forever.
    /// </summary>
    public static bool HoldsBack(RaftState state, RoleState role, MonotonicTime now) =>
        state.IsPromised(now) || (state.Options.CheckQuorum && role.HasLeaderContact(state, now));

    /// <summary>
    /// Responds to a pre-vote request. It changes nobody's term. A refusal contains our term, so that the sender does not
    /// keep campaigning in an old one.
    /// </summary>
    public static void HandlePreVote(RaftState state, RoleState role, PreVoteRequest request, RaftCall call)
    {
        bool granted = request.Term > state.Term
            && request.Last >= state.Log.Last
            && !HoldsBack(state, role, call.Now);
        if (role is PreCandidate own && own.Outranks(state, request)) granted = false;
        if (granted && role is Follower follower) follower.YieldFastTakeover(state, call);
        if (!granted && role is Follower next) next.SkipTurnOf(request.From, state, call);

        Term term = granted ? request.Term : state.Term;
        call.Send(new PreVoteResponse(state.Id, request.From, term, granted), state.Journal.AfterHardState);
    }

    /// <summary>
    /// Responds to a vote request. A member gives at most one vote in each term, to the first candidate that asks (§5.2),
    /// and only if the candidate's log is at least as good as its own (§5.4.1).
    /// </summary>
    public static RoleState HandleVote(RaftState state, RoleState role, VoteRequest request, RaftCall call)
    {
        bool granted = state.Vote == request.From;
        if (state.Vote == NodeId.None && role.KnownLeader == NodeId.None && request.Last >= state.Log.Last)
        {
            state.GrantVote(request.From);
            role = AwaitElection(state, role, call);
            granted = true;
        }

        call.Send(new VoteResponse(state.Id, request.From, state.Term, granted), state.Journal.AfterHardState);
        return role;
    }

    private static Follower AwaitElection(RaftState state, RoleState role, RaftCall call)
    {
        if (role is not Follower follower) return Follower.Enter(state, RoleCause.VoteGiven, call);

        follower.AwaitElection(state, call);
        return follower;
    }
}
