namespace Tenure.Protocols.Groups;

/// <summary>
/// The names of a group as people see them. The status pages lag behind, so the group's record says who owns a name,
/// and only that owner's page can say that it runs.
/// </summary>
/// <param name="Rows">In no order.</param>
/// <param name="Incomplete">The listed members that do not report all of their names.</param>
internal sealed record NameTable(IReadOnlyCollection<NameRow> Rows, IReadOnlyList<MemberState> Incomplete)
{
    private readonly ILookup<int?, NameRow> _bySeat = Rows.ToLookup(row => (int?)row.Owner?.Seat);

    /// <param name="state">The group's record.</param>
    /// <param name="pages">What was read of the members. Those that have left since add only their names.</param>
    /// <param name="hasLease">False for a member whose lease is known to be over.</param>
    public static NameTable Merge(GroupState state, IReadOnlyList<MemberPages> pages, Func<MemberState, bool> hasLease)
    {
        if (state.Layout != GroupLayout.Names) return new([], []);
        Dictionary<byte, MemberState> living = state.Members.Where(hasLease).ToDictionary(member => member.Seat);
        Dictionary<string, NameRow> rows = new(StringComparer.Ordinal);
        foreach (MemberPages each in pages)
        {
            MemberState? reporter = living.GetValueOrDefault(each.Member.Seat);
            if (reporter?.Token != each.Member.Token) reporter = null;
            foreach (NameEntry entry in each.Entries)
            {
                MemberState? owner = living.GetValueOrDefault(state.Owners[state.Layout.PartitionOf(entry.Name)]);
                NameRow row = RowOf(entry, reporter, owner);
                rows[entry.Name] = rows.TryGetValue(entry.Name, out NameRow? other) ? Combine(other, row) : row;
            }
        }

        return new(rows.Values, [.. state.Members.Where(member => !IsReported(member))]);

        bool IsReported(MemberState member) =>
            pages.Any(each => each.IsComplete && each.Member.Seat == member.Seat && each.Member.Token == member.Token);
    }

    /// <summary>Adds the names of an earlier table that no member reports now. A name that moves is in no page for a moment.</summary>
    public NameTable WithMissing(NameTable earlier, GroupState state, Func<MemberState, bool> hasLease)
    {
        return new([.. Rows, .. earlier.Rows.ExceptBy(Rows.Select(row => row.Name), row => row.Name).Select(Unreported)], Incomplete);

        NameRow Unreported(NameRow row)
        {
            byte seat = state.Owners[state.Layout.PartitionOf(row.Name)];
            MemberState? owner = state.Members.FirstOrDefault(member => member.Seat == seat && hasLease(member));
            return new(row.Name, owner, owner is null ? NamePhase.Unowned : null) { Failures = row.Failures, Error = row.Error };
        }
    }

    /// <summary>Returns how many names a member owns; null if it does not report all of them.</summary>
    public int? CountOf(int seat) => Incomplete.Any(member => member.Seat == seat) ? null : _bySeat[seat].Count();

    /// <summary>
    /// Says which members do not report all names, as a sentence without its full stop; null if all do.
    /// </summary>
    public string? DescribeIncomplete()
    {
        if (Incomplete is not [var first, ..]) return null;
        string others = Incomplete.Count > 1 ? $" and {Incomplete.Count - 1} more" : "";
        return $"names of the member '{first.Name}'{others} are not shown: it has just joined, "
            + $"or its record '{StatusFormat.KeyOf(first.Seat, 0)}' is forbidden or full";
    }

    private static NameRow RowOf(NameEntry entry, MemberState? reporter, MemberState? owner)
    {
        bool isCurrent = reporter is not null && entry.Phase switch
        {
            NamePhase.Unowned => owner is null,
            NamePhase.UnknownToOwner => owner is not null && owner != reporter,
            _ => owner == reporter,
        };
        NamePhase? assumed = owner is null ? NamePhase.Unowned : null;
        return new(entry.Name, owner, isCurrent ? entry.Phase : assumed)
        {
            Since = isCurrent ? entry.Since : null,
            Failures = entry.Failures,
            Error = entry.Error,
            SetAsideUntil = isCurrent && entry.Phase == NamePhase.SetAside ? entry.Until : null,
            StoppingOn = entry.Phase == NamePhase.Stopping ? reporter : null,
        };
    }

    private static NameRow Combine(NameRow earlier, NameRow later)
    {
        NameRow chosen = AuthorityOf(later) >= AuthorityOf(earlier) ? later : earlier;
        bool hasStarted = chosen.Phase is NamePhase.Running or NamePhase.Starting or NamePhase.Failing;
        return hasStarted ? chosen : chosen with { StoppingOn = later.StoppingOn ?? earlier.StoppingOn };
    }

    /// <summary>
    /// An outdated entry counts for less than another member's current one, and that for less than the owner's.
    /// </summary>
    private static int AuthorityOf(NameRow row) => row switch
    {
        { Since: null } => 0,
        { Phase: NamePhase.UnknownToOwner or NamePhase.Unowned } => 1,
        _ => 2,
    };
}
