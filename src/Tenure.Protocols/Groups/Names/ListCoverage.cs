namespace Tenure.Protocols.Groups;

/// <summary>Compares the members' lists with that of each partition's owner. A member without a report counts as listing all.</summary>
internal sealed class ListCoverage
{
    private readonly MemberReport?[] _bySeat = new MemberReport?[GroupState.Nobody + 1];
    private readonly ListSummary[] _lists;
    private readonly GroupState _group;

    private ListCoverage(MemberReport[] reports, ListSummary[] lists, GroupState group)
    {
        foreach (MemberReport report in reports) _bySeat[report.Seat] = report;
        _lists = lists;
        _group = group;
    }

    /// <summary>Returns null if all lists are equal.</summary>
    public static ListCoverage? Of(MemberReport[] reports, GroupState group)
    {
        ListSummary[] lists = [.. reports.Select(report => report.Summary).Distinct()];
        return lists.Length > 1 ? new(reports, lists, group) : null;
    }

    /// <summary>Whether the member lists all names that the partition's owner lists in it.</summary>
    public bool Covers(int partition, byte seat) =>
        OwnersNames(partition) is not { } owners || _bySeat[seat]?.Summary[partition].Covers(owners) != false;

    /// <summary>Whether the member has a current list with further names.</summary>
    public bool ListsMore(int partition, byte seat) =>
        _bySeat[seat] is { IsStale: false } report && report.Summary[partition].Count > OwnersNames(partition)?.Count;

    /// <summary>
    /// Ranks a taker: 0 if it has the owner's names, and highest if it lacks many. Further names count against it too, because
    /// they may just have been removed from the list, and would start again.
    /// </summary>
    public int Distance(int partition, byte seat)
    {
        if (_bySeat[seat]?.Summary[partition] is not { } names) return 0;
        if (OwnersNames(partition) is not { } owners) return MaxCount(partition) - names.Count;
        return names.Covers(owners) ? names.Count - owners.Count : (3 * NameDigest.MaxCount) - names.Count;
    }

    /// <summary>The number of names that run in each partition, whatever the planner's own list has.</summary>
    public int[] Weights() =>
        [.. Enumerable.Range(0, GroupLayout.NamePartitions).Select(partition => OwnersNames(partition)?.Count ?? MaxCount(partition))];

    private int MaxCount(int partition) => _lists.Max(list => list[partition].Count);

    private NameDigest? OwnersNames(int partition) =>
        partition < _group.Owners.Length ? _bySeat[_group.Owners[partition]]?.Summary[partition] : null;
}
