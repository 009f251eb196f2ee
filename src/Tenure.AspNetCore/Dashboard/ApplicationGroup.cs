using Tenure.Dashboard;
using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure.AspNetCore;

/// <summary>Reads one group for the page.</summary>
internal sealed class ApplicationGroup(PartitionGroup group, ReadCache cache)
{
    /// <summary>For so long after a change of the owners, a name that nobody reports is taken to be on its way.</summary>
    private static readonly TimeSpan MoveTime = TimeSpan.FromSeconds(15);

    private volatile Reading<NameTable>? _names;

    public PartitionGroup Group => group;

    /// <summary>Returns the group's row, and those of its names that have a problem.</summary>
    public async Task<(GroupRow Row, IEnumerable<string> Failing)> ReadAsync(PageQuery query, Action<ProblemRow> report)
    {
        (GroupSnapshot? snapshot, _, Exception? error) = await cache.GetAsync(this, ReadCache.Live, group.GetAsync);
        HashSet<int> leased = [];
        foreach (MemberState[] members in snapshot?.State.Members.Chunk(ReadCache.MaxConcurrentReads) ?? [])
        {
            Reading<bool>[] leases = await Task.WhenAll(members.Select(ReadLeaseAsync));
            leased.UnionWith(members.Where((_, index) => leases[index].Value).Select(member => (int)member.Seat));
            error = leases.FirstOrDefault(lease => lease.Error is not null)?.Error;
            if (error is not null) break;
        }

        // The group's health check reports a damaged record.
        if (error is not (null or GroupRefusedException)) report(ProblemRow.Unreachable(group.Name, error));
        GroupState? state = error is null ? snapshot?.State : null;
        GroupRow row = GroupRow.Of(group.Name, state, member => leased.Contains(member.Seat));
        if (state is null || state.Layout != GroupLayout.Names) return (row with { Error = error?.Message }, []);

        bool isMoving = row.Changes is [var last, ..] && (cache.Now - last.At).Duration() < MoveTime;
        (MemberPages[]? pages, _, error) = await cache.GetAsync(
            (this, state.Version), isMoving ? ReadCache.Live : ReadCache.Recent, timeout => group.Status.ReadPagesAsync(state, timeout));
        if (error is not null)
        {
            report(ProblemRow.Unreachable(group.Name, error));
            return (row with { Names = NamePage.Unavailable("the names cannot be read") }, []);
        }

        NameTable names = NameTable.Merge(state, pages!, row.HasLease);
        if (isMoving && _names is { Value: { } earlier } known && (cache.Now - known.At).Duration() < ReadCache.Lasting)
            names = names.WithMissing(earlier, state, row.HasLease);
        _names = new(names, cache.Now, Error: null);
        return (row.WithNames(names, query), names.Rows.Where(name => name.HasProblem).Select(name => name.Name));
    }

    private Task<Reading<bool>> ReadLeaseAsync(MemberState member) =>
        cache.GetAsync((this, member.Seat, member.Token), ReadCache.Recent, timeout => group.Status.HasLeaseAsync(member, timeout));
}
