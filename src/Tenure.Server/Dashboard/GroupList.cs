using Tenure.Dashboard;
using Tenure.Protocols;
using Tenure.Protocols.Groups;
using Tenure.Store;
using Tenure.Wire.Etcd;

namespace Tenure.Server.Dashboard;

/// <summary>Finds the groups of partitions in the store. It works only when a page is requested. Any thread may use it.</summary>
internal sealed class GroupList
{
    /// <summary>Each request parses the status records anew, so it reads only this much of them.</summary>
    private const int MaxStatusBytes = 512 * 1024;

    /// <summary>In so many groups, a search also covers the names and the members.</summary>
    private const int MaxSearchedGroups = 100;

    private static readonly NamePage TooMany =
        NamePage.Unavailable("there are too many names for this page; use `tenure partitions`");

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
        List<GroupRow> rows = [];
        int budget = MaxStatusBytes;
        foreach (var group in found.Take(query.GroupLimit))
            rows.Add(RowOf(root, group.Name, GroupFormat.ReadStored(group.Value.Span), query, ref budget));

        int count = found.Length;
        foreach (var group in groups.Where(group => !query.Matches(group.Name)).Take(MaxSearchedGroups))
        {
            GroupRow row = RowOf(root, group.Name, GroupFormat.ReadStored(group.Value.Span), query, ref budget);
            if (query.Finds(row) && ++count <= query.GroupLimit) rows.Add(row);
        }

        return (new(groups.Count, count, rows), [.. groups.Select(group => group.Name)]);
    }

    private static GroupRow RowOf(StoreRoot root, string group, GroupState? state, PageQuery query, ref int budget)
    {
        GroupRow row = GroupRow.Of(group, state, member => HasLease(root, group, member));
        if (state is null || state.Layout != GroupLayout.Names) return row;

        MemberPages[] members = [.. state.Members.Select(member => new MemberPages(member))];
        foreach (MemberPages pages in members)
        {
            while (pages.NextKey is { } key)
            {
                ReadOnlySpan<byte> content = ContentOf(root, RecordKey.Of(group, key));
                if (content.Length > budget) return row with { Names = TooMany };
                budget -= content.Length;
                pages.Add(content);
            }
        }

        return row.WithNames(NameTable.Merge(state, members, row.HasLease), query);
    }

    /// <summary>Returns nothing if the record is missing, or if the page's user may not read it.</summary>
    private static ReadOnlySpan<byte> ContentOf(StoreRoot root, string key)
    {
        if (root.Range(new(KeyRange.Single(Bytes.Utf8(key)))) is not RangeResult { KeyValues: [var record] }) return [];
        return RecordHeader.Length(record.Value.Span) is { } header ? record.Value.Span[header..] : [];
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
        return root.Range(candidate) is RangeResult found && found.KeyValues.Count > 0;
    }
}
