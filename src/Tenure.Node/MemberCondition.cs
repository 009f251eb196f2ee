namespace Tenure.Node;

/// <summary>What is wrong with a member. Health checks, metrics, the status and the dashboard all report this value (ADR 56).</summary>
[Flags]
internal enum MemberCondition
{
    Healthy = 0,

    /// <summary>The node has stopped, and starts again when there is space.</summary>
    DiskFull = 1,

    /// <summary>A write to the log or a snapshot is overdue.</summary>
    DiskStalled = 2,

    /// <summary>The node has stopped for another reason than a full disk.</summary>
    Stopped = 4,

    /// <summary>The member's data differs from the majority's.</summary>
    DataDiffers = 8,

    NoLeader = 16,

    /// <summary>The member leads, but no majority stores its entries.</summary>
    NoCommit = 32,

    /// <summary>The member follows, and its link to the leader passes read rounds and renewals, but not every write.</summary>
    CannotForward = 64,

    /// <summary>The conditions in which a member acknowledges no entries.</summary>
    Unwritable = DiskFull | DiskStalled | Stopped,
}

/// <summary>How one <see cref="MemberCondition"/> is reported.</summary>
/// <param name="Name">The name in metrics, in the status and in JSON. Programs read it, so it never changes.</param>
/// <param name="HealthReason">The reason in <c>/health</c>, which is etcd's where etcd has one.</param>
/// <param name="Predicate">A sentence without its subject, which is the member.</param>
internal sealed record ConditionText(MemberCondition Condition, string Name, string HealthReason, string Predicate)
{
    /// <summary>Causes come before their consequences.</summary>
    public static readonly IReadOnlyList<ConditionText> All =
    [
        new(MemberCondition.DiskFull, "disk_full", "DISK FULL", "has a full disk"),
        new(MemberCondition.DiskStalled, "disk_stalled", "DISK STALLED", "has a disk that does not respond"),
        new(MemberCondition.Stopped, "stopped", "STOPPED", "has stopped"),
        new(MemberCondition.DataDiffers, "data_differs", "ALARM CORRUPT", "has other data than the majority"),
        new(MemberCondition.NoLeader, "no_leader", "RAFT NO LEADER", "knows no leader"),
        new(MemberCondition.NoCommit, "no_commit", "RAFT NO COMMIT", "cannot commit writes"),
        new(MemberCondition.CannotForward, "cannot_forward", "RAFT CANNOT FORWARD", "cannot forward writes to the leader"),
    ];

    /// <summary>The line among the errors of etcd's status.</summary>
    public string StatusError => Condition == MemberCondition.NoLeader ? "etcdserver: no leader" : $"condition:{Name}";

    public static IEnumerable<ConditionText> Of(MemberCondition condition) => All.Where(text => condition.HasFlag(text.Condition));

    public static IEnumerable<ConditionText> In(IEnumerable<string> statusErrors) =>
        All.Where(text => statusErrors.Contains(text.StatusError));
}
