namespace Tenure.Raft;

/// <summary>
/// The members of a cluster, and the rule for a quorum. Voters come and go through a joint configuration (§6). In a
/// joint configuration, every decision needs a majority of the old voters and a majority of the new ones. So two
/// separate majorities can never decide at the same time. A configuration never changes; each change creates a new one.
/// </summary>
internal sealed class Configuration
{
    public static readonly Configuration Empty = new([]);

    private readonly ClusterMember[] _members;

    /// <summary>
    /// The sets of voters that must each agree with a majority: one set, or the two halves of a joint configuration.
    /// </summary>
    private readonly VoterSet[] _halves;

    public Configuration(IEnumerable<ClusterMember> members)
    {
        _members = [.. members.OrderBy(member => member.Id)];
        Invariant.Holds(_members.Length <= VoterSet.MaxMembers);
        IsJoint = _members.Any(member => member.Suffrage is Suffrage.Incoming or Suffrage.Outgoing);
        VoterSet voters = Where(member => member.VotesInNew);
        _halves = IsJoint ? [voters, Where(member => member.VotesInOld)] : [voters];
    }

    /// <summary>The members in the order of their ids. A member's position is its number in sets and arrays.</summary>
    public ReadOnlySpan<ClusterMember> Members => _members;

    public bool IsJoint { get; }

    public static Configuration OfVoters(IEnumerable<NodeId> voters) =>
        new(voters.Select(id => new ClusterMember(id, Suffrage.Voter, default)));

    /// <summary>Returns the member's position, or a negative number if it is not a member.</summary>
    public int IndexOf(NodeId id)
    {
        for (int i = 0; i < _members.Length; i++)
            if (_members[i].Id == id) return i;
        return -1;
    }

    public bool Contains(NodeId id) => IndexOf(id) >= 0;

    /// <summary>Whether the member has a vote now.</summary>
    public bool IsVoter(NodeId id) => IndexOf(id) is >= 0 and var index && !_members[index].IsLearner;

    /// <summary>Whether the member will still be a voter after the present change.</summary>
    public bool IsLastingVoter(NodeId id) => IndexOf(id) is >= 0 and var index && _members[index].VotesInNew;

    public bool IsQuorum(VoterSet members)
    {
        foreach (VoterSet half in _halves)
            if (half.And(members).Count < Majority(half.Count)) return false;
        return true;
    }

    /// <summary>
    /// Returns the highest value that a quorum has reached. The input has one value for each of the
    /// <see cref="Members"/>.
    /// </summary>
    public T ReachedByQuorum<T>(ReadOnlySpan<T> values)
        where T : unmanaged, IComparable<T>
    {
        T min = ReachedByMajority(_halves[0], values);
        foreach (VoterSet half in _halves.AsSpan(1))
            if (ReachedByMajority(half, values) is var reached && reached.CompareTo(min) < 0) min = reached;
        return min;
    }

    /// <summary>Returns the configuration that follows a committed joint one, with only the new half.</summary>
    public Configuration Leave() => new(
        from member in _members
        where member.Suffrage != Suffrage.Outgoing
        select member.Suffrage == Suffrage.Incoming ? member with { Suffrage = Suffrage.Voter } : member);

    /// <summary>Returns a configuration with this member added, or replaced if its id already exists.</summary>
    public Configuration With(ClusterMember member) => new([.. _members.Where(each => each.Id != member.Id), member]);

    public Configuration Without(NodeId id) => new(_members.Where(member => member.Id != id));

    public void Describe(ref StateHash hash)
    {
        hash.Add((ulong)_members.Length);
        foreach (ClusterMember member in _members) member.Describe(ref hash);
    }

    /// <summary>More than half of the voters. Any two majorities have a member in common.</summary>
    private static int Majority(int voters) => voters / 2 + 1;

    private static T ReachedByMajority<T>(VoterSet half, ReadOnlySpan<T> values)
        where T : unmanaged, IComparable<T>
    {
        Span<T> ofHalf = stackalloc T[half.Count];
        int count = 0;
        for (int member = 0; member < values.Length; member++)
            if (half.Contains(member)) ofHalf[count++] = values[member];
        ofHalf.Sort();
        return ofHalf[^Majority(count)];
    }

    private VoterSet Where(Func<ClusterMember, bool> chosen)
    {
        var set = default(VoterSet);
        for (int member = 0; member < _members.Length; member++)
            if (chosen(_members[member])) set = set.With(member);
        return set;
    }
}
