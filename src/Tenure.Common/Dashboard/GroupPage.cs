using Tenure.Protocols.Groups;

namespace Tenure.Dashboard;

/// <summary>The first groups that match a search, with the numbers of all and of the matching ones.</summary>
internal sealed record GroupPage(int Total, int Found, IReadOnlyList<GroupRow> Rows)
{
    public static readonly GroupPage Empty = new(0, 0, []);

    /// <summary>How many of all groups have no running member. Only an application counts them.</summary>
    public int? Deserted { get; init; }

    /// <summary>How many names of all groups have a problem. Only an application counts them.</summary>
    public int? NameProblems { get; init; }
}

/// <param name="Name">The group's name.</param>
/// <param name="Layout">Null if the record cannot be read.</param>
/// <param name="Members">The oldest first.</param>
/// <param name="Owners">The seat of each partition's owner; 255 if it has none.</param>
/// <param name="Successors">The seat to which each partition moves, or 255; null if none moves.</param>
/// <param name="Changes">The newest first.</param>
internal sealed record GroupRow(
    string Name,
    string? Layout,
    IReadOnlyList<GroupMemberRow> Members,
    byte[] Owners,
    byte[]? Successors,
    IReadOnlyList<GroupChangeRow> Changes)
{
    public bool CanGrow { get; init; }

    public bool HasReplicas { get; init; }

    /// <summary>Null unless it is a group of names.</summary>
    public NamePage? Names { get; init; }

    /// <summary>Why the group could not be read.</summary>
    public string? Error { get; init; }

    /// <param name="name">The group's name.</param>
    /// <param name="state">Null if the record cannot be read.</param>
    /// <param name="hasLease">The record lists crashed members until another member removes them.</param>
    public static GroupRow Of(string name, GroupState? state, Func<MemberState, bool> hasLease)
    {
        if (state is null) return new GroupRow(name, Layout: null, [], [], null, []);
        return new GroupRow(
            name,
            $"{state.Layout}",
            [.. state.Members.Select(each =>
                new GroupMemberRow(each.Seat, each.Name, each.IsDraining, hasLease(each)))],
            [.. state.Owners],
            state.Successors.AsSpan().ContainsAnyExcept(GroupState.Nobody) ? [.. state.Successors] : null,
            [.. state.Events.Reverse().Select(ToRow)])
        {
            CanGrow = state.Layout.Count < state.Layout.MaxCount,
            HasReplicas = state.Layout.Kind == GroupKind.Replicas,
        };
    }

    public bool HasLease(MemberState member) => Members.Any(row => row.Seat == member.Seat && row.HasLease);

    public GroupRow WithNames(NameTable table, PageQuery query) => this with
    {
        Names = NamePage.Of(table, query.NamesOf(Name)),
        Members = [.. Members.Select(member => member with { NameCount = table.CountOf(member.Seat) })],
    };

    private static GroupChangeRow ToRow(GroupEvent change) =>
        new(DateTimeOffset.FromUnixTimeMilliseconds(change.At), change.Describe(), change.Partitions);
}

internal sealed record GroupMemberRow(int Seat, string Name, bool IsDraining, bool HasLease, int? NameCount = null);

internal sealed record GroupChangeRow(DateTimeOffset At, string Reason, int Partitions);
