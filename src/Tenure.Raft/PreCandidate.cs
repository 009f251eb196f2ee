namespace Tenure.Raft;

/// <summary>
/// Asks the voters whether it could win, before it campaigns with a higher term and disturbs the others (dissertation
/// §9.6). It repeats the request until it could win, is contacted by a leader, or learns of a higher term.
/// </summary>
internal sealed class PreCandidate : RoleState
{
    private readonly MonotonicTime _deadline;
    private readonly RoleCause _cause;
    private VoterSet _granted;

    private PreCandidate(MonotonicTime deadline, RoleCause cause, VoterSet granted)
    {
        _deadline = deadline;
        _cause = cause;
        _granted = granted;
    }

    public override Role Role => Role.PreCandidate;

    public override MonotonicTime Deadline => _deadline;

    public override PreCandidate Copy() => new(_deadline, _cause, _granted);

    public override void Describe(ref StateHash hash)
    {
        hash.Add(_deadline);
        hash.Add(_cause == RoleCause.LeaderPortRefuses);
        _granted.Describe(ref hash);
    }

    /// <param name="cause">Why the node campaigns. If the leader's port refuses connections, the leader is dead. Voters
    /// that do not know this yet still hold their votes back. So this node then repeats its question after each heartbeat
    /// interval, and not after each election timeout.</param>
    public static RoleState Enter(RaftState state, RoleCause cause, Turn turn)
    {
        VoterSet granted = default(VoterSet).With(state.Configuration.IndexOf(state.Id));
        if (state.Configuration.IsQuorum(granted)) return Candidate.Enter(state, cause, turn);

        state.Announce(Role.PreCandidate, NodeId.None, cause, turn);
        foreach (ClusterMember member in state.Configuration.Members)
            if (!member.IsLearner && member.Id != state.Id)
                turn.Send(new PreVoteRequest(state.Id, member.Id, state.Term.Next, state.Log.Last), state.Journal.AfterHardState);

        MonotonicTime deadline = cause == RoleCause.LeaderPortRefuses
            ? turn.Now + state.Options.HeartbeatInterval
            : state.DrawElectionDeadline(turn.Now);
        return new PreCandidate(deadline, cause, granted);
    }

    public override RoleState Step(RaftState state, Message message, Turn turn)
    {
        switch (message)
        {
            case PreVoteResponse { Granted: true } response when response.Term == state.Term.Next:
                _granted = _granted.With(state.Configuration.IndexOf(response.From));
                return state.Configuration.IsQuorum(_granted) ? Candidate.Enter(state, _cause, turn) : this;
            case AppendRequest or InstallSnapshot:
                return Follower.EnterAndStep(state, message, turn);
            case TimeoutNow:
                return Candidate.Enter(state, RoleCause.Transfer, turn);
            default:
                return this;
        }
    }

    public override RoleState Tick(RaftState state, Turn turn) => turn.Now < _deadline ? this : Enter(state, _cause, turn);
}
