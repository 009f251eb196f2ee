using Tenure.Protocols.Groups;

namespace Tenure;

/// <summary>How a member takes part in a group. The lease and the drain timeout are in <see cref="LeaderElectionOptions"/>.</summary>
public sealed class GroupOptions : IOptionTable
{
    private TimeSpan? _setAsideTime;

    /// <summary>
    /// How long the members must be unchanged before partitions move to balance the load; by default thirty seconds. Make
    /// it longer than one step of a rolling restart, so that each partition moves only once. Partitions without an owner
    /// never wait for it.
    /// </summary>
    public TimeSpan SettleTime { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>How often a member of <c>RunForEachName</c> reads the list of names; by default every ten seconds.</summary>
    public TimeSpan NamesInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How many works of <c>RunForEachName</c> a member starts in a second at most. By default it starts 200, and more if
    /// a start would otherwise wait for thirty seconds, or a planned move would take over three.
    /// </summary>
    public int? StartsPerSecond { get; set; }

    /// <summary>
    /// How long no member starts a name that keeps ending its owner's process; by default five minutes. The time doubles with
    /// each further crash, up to a day. With zero, no name is set aside. In the environment Development, crashes count only if
    /// you set this option.
    /// </summary>
    public TimeSpan SetAsideTime
    {
        get => _setAsideTime ?? TimeSpan.FromMinutes(5);
        set => _setAsideTime = value;
    }

    /// <summary>
    /// Whether the members of <c>RunForEachPartition</c> store the partitions' data themselves; by default false. A partition
    /// then moves only to a follower that its owner has named: see <see cref="Partition.SetFollowersAsync"/>.
    /// </summary>
    public bool HasReplicas { get; set; }

    /// <summary>
    /// The identity of this member's data, in a group with replicas; by default a new one for each process. So a member that
    /// restarts is in no in-sync set. Use the last id again only if the data is known to be complete, as after a clean stop.
    /// </summary>
    public Guid? ReplicaId { get; set; }

    /// <summary>
    /// Whether this process takes no partitions until it calls <see cref="PartitionGroup.ResumeSelf"/>, or an operator
    /// resumes it; by default false. Until then it is a drained member, which can forward requests.
    /// </summary>
    public bool JoinDrained { get; set; }

    internal bool HasSetAsideTime => _setAsideTime is not null;

    /// <summary>Set by the method that adds the group.</summary>
    internal GroupLayout Layout
    {
        get => HasReplicas && field.Kind == GroupKind.Partitions ? field with { Kind = GroupKind.Replicas } : field;
        set;
    } = GroupLayout.None;

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Duration(SettleTime, value => SettleTime = value).MustBeDelay(),
        Setting.Duration(NamesInterval, value => NamesInterval = value)
            .Must(time => time > TimeSpan.Zero && time < OptionRules.OneDay, "be positive, and shorter than a day"),
        Setting.WholeNumber(StartsPerSecond, value => StartsPerSecond = value)
            .Must(rate => rate is null or (> 0 and <= 1_000_000), "be from 1 to 1,000,000"),
        Setting.Duration(SetAsideTime, value => SetAsideTime = value).Must(time => time >= TimeSpan.Zero, "not be negative"),
        Setting.Switch(HasReplicas, value => HasReplicas = value),
        Setting.Id(ReplicaId, value => ReplicaId = value)
            .Check(id => id == Guid.Empty ? "it must not be empty, because it must differ for each member" : null),
        Setting.Switch(JoinDrained, value => JoinDrained = value),
    ];

    string IOptionTable.Subject(string election) => $"Group '{election}'";

    IEnumerable<string> IOptionTable.ProblemsAcrossOptions()
    {
        GroupLayout layout = Layout;
        if (layout.Count < layout.MinCount || layout.Count > layout.MaxCount)
            yield return $"Count: {layout.Count} must be from {layout.MinCount} to {layout.MaxCount}"
                + (HasReplicas ? " with replicas." : ".");
        if (HasReplicas && layout.Kind != GroupKind.Replicas)
            yield return $"{nameof(HasReplicas)}: only numbered partitions can have replicas.";
    }

    /// <summary>One sentence for each rule that the group's name or the candidate's options break.</summary>
    internal static IEnumerable<string> ProblemsOf(string group, LeaderElectionOptions election)
    {
        const int MaxGroupLength = 128;
        if (group.Length > MaxGroupLength) yield return $"Name: a group's name may have {MaxGroupLength} characters.";
        if (!GroupFormat.IsMemberName(election.CandidateId))
            yield return $"{nameof(election.CandidateId)}: with its address, it may have {GroupLayout.MaxMemberNameBytes} bytes.";
        if (election.Preference != Preference.None)
            yield return $"{nameof(election.Preference)}: the members of a group are equal; leave it out.";
    }
}
