using Tenure.Protocols.Groups;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>Finds the groups of partitions in the store. It works only when a page is requested. Any thread may use it.</summary>
internal sealed class GroupList
{
    /// <summary>A group takes the room of this many rows in the page's limit, because it has a table of its own.</summary>
    private const int RowsPerGroup = 5;

    private readonly RecordIndex<bool> _needsAttention = new(
        GroupFormat.Key, value => GroupFormat.ReadStored(value.Span) is not { } state || state.Owners.Contains(GroupState.Nobody));

    /// <summary>Returns the groups that match the query, those with a problem first, and the names of all groups.</summary>
    public (GroupPage Page, HashSet<string> Names) Read(StoreRoot root, ElectionQuery query)
    {
        var groups = _needsAttention.Read(root).Records;
        var found = groups
            .Where(group => group.Name.Contains(query.Search, StringComparison.OrdinalIgnoreCase))
            .OrderByDescending(group => group.Summary)
            .ToArray();
        IEnumerable<GroupRow> rows = found
            .Take(Math.Max(1, query.Limit / RowsPerGroup))
            .Select(group => ToRow(root, group.Name, GroupFormat.ReadStored(group.Value.Span)));
        return (new(groups.Count, found.Length, [.. rows]), [.. groups.Select(group => group.Name)]);
    }

    private static GroupRow ToRow(StoreRoot root, string name, GroupState? state) => state is null
        ? new(name, Layout: null, [], [], null, [])
        : new(
            name,
            $"{state.Layout}",
            [.. state.Members.Select(each => new GroupMemberRow(each.Seat, each.Name, each.IsDraining, HasLease(root, name, each)))],
            [.. state.Owners],
            state.Successors.AsSpan().ContainsAnyExcept(GroupState.Nobody) ? [.. state.Successors] : null,
            [.. state.Events.Reverse().Select(ToRow)]);

    private static GroupChangeRow ToRow(GroupEvent change) =>
        new(DateTimeOffset.FromUnixTimeMilliseconds(change.At), change.Describe(), change.Partitions);

    /// <summary>The record still lists the members after all of them have crashed, because only a member removes another.</summary>
    private static bool HasLease(StoreRoot root, string group, Protocols.Groups.MemberState member)
    {
        Revision token = new(member.Token);
        RangeQuery candidate = new(KeyRange.Prefix(Bytes.Utf8($"{SeatName.Of(group, member.Seat)}/")))
        {
            KeysOnly = true,
            MinCreateRevision = token,
            MaxCreateRevision = token,
        };
        return root.Range(candidate) is RangeResult found && found.KeyValues.Any();
    }
}
