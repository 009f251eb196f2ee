using Tenure.Dashboard;
using Tenure.Protocols.Groups;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>Finds the groups of partitions in the store. It works only when a page is requested. Any thread may use it.</summary>
internal sealed class GroupList
{
    private readonly RecordIndex<bool> _needsAttention = new(
        GroupFormat.Key,
        (_, value) => GroupFormat.ReadStored(value.Span) is not { } state || state.Owners.Contains(GroupState.Nobody));

    /// <summary>Returns the groups that match the query, those with a problem first, and the names of all groups.</summary>
    public (GroupPage Page, HashSet<string> Names) Read(StoreRoot root, PageQuery query)
    {
        var groups = _needsAttention.Read(root).Records;
        var found = groups
            .Where(group => query.Matches(group.Name))
            .OrderByDescending(group => group.Summary)
            .ToArray();
        IEnumerable<GroupRow> rows = found
            .Take(query.GroupLimit)
            .Select(group => GroupRow.Of(
                group.Name, GroupFormat.ReadStored(group.Value.Span), member => HasLease(root, group.Name, member)));
        return (new(groups.Count, found.Length, [.. rows]), [.. groups.Select(group => group.Name)]);
    }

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
