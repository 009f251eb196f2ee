using Tenure.Protocols.Groups;
using Tenure.Records;

namespace Tenure.Groups;

/// <summary>A group's record at the service of its election.</summary>
internal sealed class GroupDocument(ILeaderElection election) : Document<GroupState>(election.OpenRecord(GroupFormat.Key))
{
    /// <summary>Whether a damaged record is read as an empty group. Other formats are always refused.</summary>
    public bool IgnoresDamage { get; init; }

    protected override GroupState Missing => GroupState.Empty;

    protected override GroupState Parse(ReadOnlySpan<byte> content)
    {
        GroupState? state = GroupFormat.Read(content, out string problem);
        if (state is null && IgnoresDamage && GroupFormat.IsThisFormat(content)) return GroupState.Empty;
        return state ?? throw new GroupRefusedException(election.Name, $"{Name} {problem}");
    }

    protected override byte[] Serialize(GroupState state) => GroupFormat.Write(state);
}

/// <summary>A member or a change breaks a rule of the group, or its record cannot be used. Nothing was written.</summary>
internal sealed class GroupRefusedException(string group, string problem)
    : LeaderElectionException($"Group '{group}': {problem}", isTransient: false)
{
    public static GroupRefusedException Mismatch(string group, GroupLayout stored, GroupLayout own) => new(
        group,
        $"it has {stored}, but this member is configured for {own}. Correct the configuration, or "
        + (own.Count > stored.Count && own with { Count = stored.Count } == stored
            ? $"first run `tenure partitions {group} --grow {own.Count}`."
            : $"stop all members and run `tenure partitions {group} --reset`."));
}
