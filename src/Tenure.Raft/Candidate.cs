namespace Tenure.Raft;

/// <summary>
/// Campaigns in a new term. Its requests wait until the term and its vote for itself are durable, and so does the
/// counting of that vote. A candidate that forgot its own vote could vote for another one in the same term.
/// </summary>
internal sealed class Candidate : RoleState
{
    private readonly MonotonicTime _deadline;
    private VoterSet _granted;

    private Candidate(MonotonicTime deadline) => _deadline = deadline;

    public override Role Role => Role.Candidate;

    public override MonotonicTime Deadline => _deadline;

    public override Candidate Copy() => new(_deadline) { _granted = _granted };

    public override void Describe(ref StateHash hash)
    {
        hash.Add(_deadline);
        _granted.Describe(ref hash);
    }

    /// <param name="cause">Why the node campaigns. With <see cref="RoleCause.Transfer"/>, the present leader has agreed.</param>
    public static Candidate Enter(RaftState state, RoleCause cause, RaftCall call)
    {
        state.EnterTerm(state.Term.Next, vote: state.Id);
        state.Announce(Role.Candidate, NodeId.None, cause, call);
        foreach (ClusterMember member in state.Configuration.Members)
            if (!member.IsLearner && member.Id != state.Id)
                call.Send(
                    new VoteRequest(state.Id, member.Id, state.Term, state.Log.Last, LeaderAgreed: cause == RoleCause.Transfer),
                    state.Journal.AfterHardState);

        return new Candidate(state.DrawElectionDeadline(call.Now));
    }

    public override RoleState Step(RaftState state, Message message, RaftCall call) => message switch
    {
        VoteResponse { Granted: true } response => Count(state, response.From, call),
        AppendRequest or Heartbeat or InstallSnapshot => Follower.EnterAndStep(state, message, call),
        _ => this,
    };

    public override RoleState Written(RaftState state, RaftCall call) =>
        state.Journal.AfterHardState == WriteId.None ? Count(state, state.Id, call) : this;

    /// <summary>No candidate got enough votes. Waits for a new random time and tries again (§5.2).</summary>
    public override RoleState Tick(RaftState state, RaftCall call) =>
        call.Now < _deadline ? this : Voting.Campaign(state, RoleCause.ElectionUndecided, call);

    /// <summary>
    /// Counts a vote. The configuration cannot change during a campaign, because a node that accepts entries from a
    /// leader becomes a follower.
    /// </summary>
    private RoleState Count(RaftState state, NodeId voter, RaftCall call)
    {
        _granted = _granted.With(state.Configuration.IndexOf(voter));
        return state.Configuration.IsQuorum(_granted) ? Leader.Enter(state, call) : this;
    }
}
