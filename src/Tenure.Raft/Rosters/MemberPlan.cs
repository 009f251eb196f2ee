namespace Tenure.Raft.Rosters;

/// <summary>
/// Leads the members of a cluster towards the lists of its running replicas, one change at a time. It remembers nothing, so
/// the next leader continues where the last one stopped.
/// </summary>
internal sealed class MemberPlan
{
    /// <summary>A learner that no list names is removed after this much silence. A restart takes less.</summary>
    public static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(1);

    /// <summary>Two lists of the largest size.</summary>
    private const int MaxMembers = 18;

    private readonly Introduction[] _replicas;
    private readonly Seat[] _seats;

    /// <summary>The replicas whose lists count.</summary>
    private readonly Introduction[] _staying;

    /// <summary>Whether a member runs whose list is not known. It has an earlier release, or its response is late.</summary>
    private readonly bool _lacksAList;

    private readonly NodeId _leader;

    /// <param name="members">The newest configuration.</param>
    /// <param name="activityOf">What the leader's replication says about a member.</param>
    public MemberPlan(
        Introduction leader, IEnumerable<Introduction> others, IEnumerable<KnownMember> members, Func<NodeId, Activity> activityOf)
    {
        (_leader, _replicas) = (leader.Id, [leader, .. others]);
        _seats = [.. members.Select(member => new Seat(member, Array.Find(_replicas, one => one.Id == member.Id), activityOf(member.Id)))];
        _staying = [.. _seats.Select(seat => seat.Replica).OfType<Introduction>().Where(one => one.Presence != Presence.Leaving)];
        _lacksAList = _seats.Any(seat => seat.Replica is null && !seat.IsGone);
    }

    private IEnumerable<Seat> Voters => _seats.Where(seat => seat.Member.IsVoter);

    /// <summary>Returns the next change, or null if none is due or safe.</summary>
    /// <param name="toContext">Converts an address.</param>
    public ConfigurationChange? Next(Func<string, ReadOnlyMemory<byte>> toContext)
    {
        if (_seats.FirstOrDefault(seat => seat.Replica is { } replica && replica.Address != seat.Member.Address) is { } moved)
            return new UpdateMember(moved.Member.Id, toContext(moved.Replica!.Address));

        foreach (Introduction newcomer in _replicas.Where(IsNewcomer))
        {
            Seat? former =
                Array.Find(_seats, seat => seat.Name == "" ? seat.Member.Address == newcomer.Address : seat.Name == newcomer.Name);
            if (former is null && _seats.Length < MaxMembers) return new AddLearner(newcomer.Id, toContext(newcomer.Address));
            if (former is { IsGone: true }) return new RemoveMember(former.Member.Id);
        }

        if (_lacksAList || _staying.Length == 0) return null;
        return Promotion() ?? Demotion() ?? (ConfigurationChange?)Removal();
    }

    /// <summary>
    /// A list must connect the replica with the cluster. A member's list counts too, because the only member that the replica
    /// lists may have been its former self.
    /// </summary>
    private bool IsNewcomer(Introduction replica) =>
        replica is { Cluster: 0, Presence: Presence.Running } && replica.Peers.ContainsKey(replica.Name)
        && _seats.All(seat => seat.Member.Id != replica.Id)
        && (_seats.Any(seat => seat.IsListedBy(replica)) || _staying.Any(member => member.Peers.ContainsKey(replica.Name)));

    /// <summary>
    /// A learner gets a vote when all lists name it. So a member that has lost its disk also returns during a deployment. An
    /// even number of voters tolerates no more failures than one voter fewer, so that step needs another to follow it.
    /// </summary>
    private PromoteLearner? Promotion()
    {
        Seat[] ready = [.. _seats.Where(seat => !seat.Member.IsVoter && seat.IsReady && _staying.All(seat.IsListedBy))];
        if (ready is not [var first, ..]) return null;
        bool completesList = _staying[0].Peers.Keys.All(name => name == first.Name || Voters.Any(voter => voter.Name == name));
        bool isWorthwhile = ready.Length > 1 || Voters.Count() % 2 == 0 || completesList;
        return isWorthwhile ? new PromoteLearner(first.Member.Id) : null;
    }

    /// <summary>
    /// A voter that the common list lacks becomes a learner, so that its replica works until it is stopped. Those that are
    /// gone come first, then those that are silent, stop or lag, because the majority must not rely on them. The leader is last.
    /// </summary>
    private DemoteVoter? Demotion()
    {
        Introduction common = _staying[0];
        Seat[] listed = [.. Voters.Where(voter => voter.IsListedBy(common))];
        if (!_staying.All(common.HasListOf) || listed.Length < common.Peers.Count) return null;
        Seat? next = Voters.Except(listed).OrderBy(voter => !voter.IsGone).ThenBy(voter => voter.Activity == Activity.Replicating)
            .ThenBy(voter => voter.IsReady).ThenBy(voter => voter.Member.Id == _leader).FirstOrDefault();
        return next is not null && (next.IsGone || listed.All(voter => voter.IsReady)) ? new DemoteVoter(next.Member.Id) : null;
    }

    private RemoveMember? Removal() =>
        _seats.FirstOrDefault(seat => seat is { Member.IsVoter: false, Activity: Activity.LongSilent } && !_staying.Any(seat.IsListedBy))
            is { IsGone: true } forgotten
            ? new RemoveMember(forgotten.Member.Id)
            : null;

    /// <param name="Replica">Null if it does not respond.</param>
    private sealed record Seat(KnownMember Member, Introduction? Replica, Activity Activity)
    {
        public string Name => Replica?.Name ?? Member.Name;

        public bool IsGone => Replica is null && Activity is Activity.Silent or Activity.LongSilent;

        /// <summary>Whether a majority may rely on it. Its name must be in the log, so that its successor can be recognized.</summary>
        public bool IsReady =>
            Activity == Activity.Replicating && Member.Name != "" && Replica is { Presence: Presence.Running, Fault: null };

        public bool IsListedBy(Introduction replica) => replica.Peers.ContainsKey(Name);
    }
}

/// <summary>What a leader knows about a member from its responses.</summary>
internal enum Activity
{
    /// <summary>It has stored nothing for this leader yet, but its timeout has not passed.</summary>
    Unknown,

    Replicating,

    /// <summary>It has not responded for an election timeout.</summary>
    Silent,

    /// <summary>It has not responded for <see cref="MemberPlan.ForgetAfter"/>.</summary>
    LongSilent,
}
