namespace Tenure.Raft;

/// <summary>The possible changes of the membership. Each changes one member.</summary>
internal abstract record ConfigurationChange(NodeId Member);

/// <summary>Adds a member that receives every entry but has no vote.</summary>
internal sealed record AddLearner(NodeId Member, ReadOnlyMemory<byte> Context) : ConfigurationChange(Member);

/// <summary>Adds a member that becomes a voter as soon as it has caught up. Until then it cannot slow the cluster down.</summary>
internal sealed record AddVoter(NodeId Member, ReadOnlyMemory<byte> Context) : ConfigurationChange(Member);

/// <summary>Gives a learner a vote, if it has caught up.</summary>
internal sealed record PromoteLearner(NodeId Member) : ConfigurationChange(Member);

/// <summary>
/// Makes a voter a learner. This needs no joint configuration, because the majorities of two sets that differ by one voter
/// always overlap (dissertation §4.1). A leader that demotes itself leads until the change is committed.
/// </summary>
internal sealed record DemoteVoter(NodeId Member) : ConfigurationChange(Member);

/// <summary>
/// Removes a member. If a leader is removed, it leads until the cluster has committed the configuration without it.
/// </summary>
internal sealed record RemoveMember(NodeId Member) : ConfigurationChange(Member);

/// <summary>Changes the driver's data about a member.</summary>
internal sealed record UpdateMember(NodeId Member, ReadOnlyMemory<byte> Context) : ConfigurationChange(Member);

/// <summary>Why a change was refused.</summary>
internal enum ChangeRefusal : byte
{
    /// <summary>The change was accepted.</summary>
    None,

    NotLeader,

    /// <summary>The leader is handing over its leadership.</summary>
    Transferring,

    /// <summary>The leader has not committed an entry of its own term yet.</summary>
    TermNotOpen,

    /// <summary>The previous change is not committed yet, or its joint configuration is still in effect.</summary>
    ChangeUnderWay,

    AlreadyMember,

    NoMember,

    NoLearner,

    /// <summary>The learner has not caught up, or has been silent for an election timeout.</summary>
    LearnerLags,

    /// <summary>
    /// The change would remove the last voter. Without a voter, the cluster could not decide anything, not even to add
    /// one.
    /// </summary>
    LastVoter,

    TooManyMembers,
}

/// <summary>Calculates the next configuration.</summary>
internal static class ConfigurationChanges
{
    /// <summary>
    /// Returns the next configuration. It is joint if a voter is added or removed. If the voters stay the same, both
    /// halves would be equal, so one step is enough.
    /// </summary>
    public static ChangeRefusal TryApply(this Configuration configuration, ConfigurationChange change, out Configuration next)
    {
        next = configuration;
        int index = configuration.IndexOf(change.Member);
        if (change is AddLearner or AddVoter) return TryAdd(configuration, change, isMember: index >= 0, out next);
        if (index < 0) return ChangeRefusal.NoMember;

        ClusterMember member = configuration.Members[index];
        switch (change)
        {
            case PromoteLearner when !member.IsLearner:
                return ChangeRefusal.NoLearner;
            case PromoteLearner:
                next = configuration.With(member with { Suffrage = Suffrage.Incoming });
                return ChangeRefusal.None;
            case RemoveMember when member.IsLearner:
                next = configuration.Without(member.Id);
                return ChangeRefusal.None;
            case RemoveMember or DemoteVoter when IsOnlyVoter(configuration, member):
                return ChangeRefusal.LastVoter;
            case DemoteVoter:
                next = configuration.With(member with { Suffrage = Suffrage.Learner });
                return ChangeRefusal.None;
            case RemoveMember:
                next = configuration.With(member with { Suffrage = Suffrage.Outgoing });
                return ChangeRefusal.None;
            case UpdateMember update:
                next = configuration.With(member with { Context = update.Context });
                return ChangeRefusal.None;
            default:
                throw new InvariantException($"{change.GetType().Name} is not a change of a configuration.");
        }
    }

    private static ChangeRefusal TryAdd(Configuration configuration, ConfigurationChange change, bool isMember, out Configuration next)
    {
        next = configuration;
        if (isMember) return ChangeRefusal.AlreadyMember;
        if (configuration.Members.Length == VoterSet.MaxMembers) return ChangeRefusal.TooManyMembers;

        next = configuration.With(change is AddVoter voter
            ? new ClusterMember(voter.Member, Suffrage.Joining, voter.Context)
            : new ClusterMember(change.Member, Suffrage.Learner, ((AddLearner)change).Context));
        return ChangeRefusal.None;
    }

    private static bool IsOnlyVoter(Configuration configuration, ClusterMember member) =>
        configuration.Without(member.Id).Members.ToArray().All(other => other.IsLearner);
}
