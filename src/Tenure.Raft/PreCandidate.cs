namespace Tenure.Raft;

/// <summary>
/// Asks the voters whether it could win, before it campaigns with a higher term and disturbs the others (dissertation
/// §9.6). It repeats the request until it could win, is contacted by a leader, or learns of a higher term.
/// </summary>
internal sealed class PreCandidate : RoleState
{
    /// <summary>In a fast takeover, the first repetition follows after this part of a heartbeat interval.</summary>
    private const int FirstPauseDivisor = 64;

    private readonly RoleCause _cause;
    private MonotonicTime _deadline;
    private VoterSet _granted;

    /// <summary>The time between the last request and the next one, in a fast takeover.</summary>
    private TimeSpan _pause;

    private PreCandidate(RoleCause cause) => _cause = cause;

    public override Role Role => Role.PreCandidate;

    public override MonotonicTime Deadline => _deadline;

    private bool IsFastTakeover => _cause == RoleCause.LeaderPortRefuses;

    public override PreCandidate Copy() => new(_cause) { _deadline = _deadline, _granted = _granted, _pause = _pause };

    public override void Describe(ref StateHash hash)
    {
        hash.Add(_deadline);
        hash.Add(IsFastTakeover);
        if (IsFastTakeover) hash.Add((ulong)_pause.Ticks);
        _granted.Describe(ref hash);
    }

    /// <param name="cause">Why the node campaigns. If the leader's port refuses connections, the leader is dead. Voters
    /// that notice this a moment later still hold their votes back. So this node then repeats its question after pauses
    /// that double up to a heartbeat interval, and not after each election timeout.</param>
    public static RoleState Enter(RaftState state, RoleCause cause, RaftCall call)
    {
        if (state.Configuration.IsQuorum(OwnVote(state))) return Candidate.Enter(state, cause, call);

        state.Announce(Role.PreCandidate, NodeId.None, cause, call);
        var role = new PreCandidate(cause) { _granted = OwnVote(state), _pause = state.Options.HeartbeatInterval / FirstPauseDivisor };
        role.Request(state, call);
        return role;
    }

    /// <summary>
    /// Whether this node refuses a rival that campaigns in the same moment. If each granted the other's request, both would
    /// become candidates and split the votes. This ends with the short pauses, because this node may be unable to win.
    /// </summary>
    public bool Outranks(RaftState state, PreVoteRequest rival) =>
        IsEarly(state) && rival.Last == state.Log.Last && state.Id.CompareTo(rival.From) < 0;

    public override RoleState Step(RaftState state, Message message, RaftCall call)
    {
        switch (message)
        {
            case PreVoteResponse { Granted: true } response when response.Term == state.Term.Next:
                _granted = _granted.With(state.Configuration.IndexOf(response.From));
                return state.Configuration.IsQuorum(_granted) ? Candidate.Enter(state, _cause, call) : this;
            case AppendRequest or Heartbeat or InstallSnapshot:
                return Follower.EnterAndStep(state, message, call);
            case TimeoutNow:
                return Candidate.Enter(state, RoleCause.Transfer, call);
            default:
                return this;
        }
    }

    public override RoleState Tick(RaftState state, RaftCall call)
    {
        if (call.Now < _deadline) return this;
        if (IsEarly(state)) _pause = new TimeSpan(Math.Min(2 * _pause.Ticks, state.Options.HeartbeatInterval.Ticks));
        else _granted = OwnVote(state);
        Request(state, call);
        return this;
    }

    private static VoterSet OwnVote(RaftState state) => default(VoterSet).With(state.Configuration.IndexOf(state.Id));

    private bool IsEarly(RaftState state) => IsFastTakeover && _pause < state.Options.HeartbeatInterval;

    private void Request(RaftState state, RaftCall call)
    {
        foreach (ClusterMember member in state.Configuration.Members)
            if (!member.IsLearner && member.Id != state.Id)
                call.Send(new PreVoteRequest(state.Id, member.Id, state.Term.Next, state.Log.Last), state.Journal.AfterHardState);
        _deadline = IsFastTakeover ? call.Now + _pause : state.DrawElectionDeadline(call.Now);
    }
}
