using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>Puts together what the page shows.</summary>
internal sealed class DashboardView(ClusterNode node, StoreWatch store, ClusterReports reports, LeaseTimes leases, TimeProvider time)
{
    private const int MaxLeaderships = 50;
    private const int MaxIncidents = 20;
    private const int MaxRefused = 100;

    /// <summary>How many leases a page may ask the leader for. Clients that renew theirs use the same queue.</summary>
    private const int MaxLeases = 200;

    private readonly JobList _jobs = new();
    private readonly GroupList _groups = new();

    public async ValueTask<DashboardState> GetAsync(ElectionQuery query)
    {
        IReadOnlyList<MemberState> members = await reports.GetAsync();
        MemberReport[] responses = [.. members.Select(member => member.Report).OfType<MemberReport>()];
        IEnumerable<MemberReport> present =
            members.Where(member => member.Problem is null).Select(member => member.Report).OfType<MemberReport>();
        // Until a quorum has responded, this member may not know that users were enabled.
        StoreRoot? root = store.Since is not null && node.Root is { Access.IsEnabled: false } open ? open : null;
        (GroupPage groups, HashSet<string> groupNames) = root is null ? (GroupPage.Empty, []) : _groups.Read(root, query);
        return new DashboardState(
            $"{node.Status.Member}", time.GetUtcNow(), store.Since, [.. members.Select(ToRow)], Leaderships.Of(responses, MaxLeaderships),
            Leaderships.LostAt(present), await ElectionsAsync(query, groupNames), Refused(responses),
            responses.Min(report => report.WatchedSince), node.Root.Access.IsEnabled,
            root is null ? JobPage.Empty : _jobs.Read(root, query, time.GetUtcNow()), groups);
    }

    private static MemberRow ToRow(MemberState state)
    {
        MemberReport? report = state.Report;
        return new MemberRow(
            $"{state.Member.Id}",
            state.Member.Name,
            state.Member.IsLearner,
            state.IsSilent,
            state.Problem,
            report is null ? null : $"{report.Role}",
            report?.Term ?? 0,
            report?.Leader, report?.Commit ?? 0, report?.Applied ?? 0, report?.LogBytes ?? 0, report?.StartedAt,
            report is null ? [] : [.. report.Troubles.TakeLast(MaxIncidents)]);
    }

    private async ValueTask<ElectionPage> ElectionsAsync(ElectionQuery query, HashSet<string> groups)
    {
        if (node.Root.Access.IsEnabled) return new ElectionPage(0, 0, []);
        (ElectionPage page, LeaseId[] shown) = store.Elections.Read(elections =>
        {
            Election[] found = [.. elections.Values
                .Where(election => query.Matches(election, groups))
                .OrderByDescending(election => election.ChangedAt).ThenBy(election => election.Name, StringComparer.Ordinal)];
            Election[] rows = found[..Math.Min(found.Length, query.Limit)];
            return (new ElectionPage(elections.Count, found.Length, [.. rows.Select(election => ToRow(election, query))]),
                rows.Select(election => election.Present?.Lease ?? LeaseId.None).ToArray());
        });

        IReadOnlyDictionary<LeaseId, LeaseResponse> times =
            await leases.GetAsync([.. shown.Where(lease => lease != LeaseId.None).Take(MaxLeases)]);
        return page with
        {
            Rows = [.. page.Rows.Zip(shown, (row, lease) => times.TryGetValue(lease, out LeaseResponse response)
                ? row with { Remaining = response.RemainingSeconds, Granted = response.GrantedSeconds }
                : row)],
        };
    }

    private static ElectionRow ToRow(Election election, ElectionQuery query) => new(
        election.Name, election.Present?.Holder, election.Present?.Token, election.Present?.Since, null, null, election.Waiting,
        query.Open.Contains(election.Name) ? [.. election.Past.Select(ToRow)] : null);

    private static LeadershipRow ToRow(LeadershipPeriod period) => new(period.Holder, period.Token, period.Since, period.Until);

    /// <summary>
    /// Puts the members' lists together. All of them see every refused write, but a member forgets them when it restarts.
    /// </summary>
    private static RefusedRow[] Refused(IEnumerable<MemberReport> reports) =>
    [
        .. reports.SelectMany(report => report.Refused)
            .GroupBy(row => row.Token)
            .Select(same => same.OrderByDescending(row => row.Writes).ThenBy(row => row.Holder is null).First())
            .OrderByDescending(row => row.Last)
            .Take(MaxRefused),
    ];
}
