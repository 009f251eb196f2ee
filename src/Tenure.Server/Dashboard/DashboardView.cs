using Tenure.Dashboard;
using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Protocols.Groups;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>Puts together what the page shows.</summary>
internal sealed class DashboardView(ClusterNode node, StoreWatch store, ClusterReports reports, LeaseTimes leases, TimeProvider time)
{
    private const int MaxLeaderships = 50;
    private const int MaxIncidents = 20;

    /// <summary>How many leases a page may ask the leader for. Clients that renew theirs use the same queue.</summary>
    private const int MaxLeases = 200;

    private readonly JobList _jobs = new();
    private readonly GroupList _groups = new();

    /// <summary>Null if users are enabled. Until a quorum has responded, this member may not know that they were.</summary>
    private StoreRoot? OpenRoot => store.Since is not null && node.Root is { Access.IsEnabled: false } open ? open : null;

    public async Task<JobDetails?> FindJobAsync(string name) =>
        OpenRoot is { } root ? await _jobs.FindAsync(root, name, time.GetUtcNow()) : null;

    public async ValueTask<DashboardState> GetAsync(PageQuery query)
    {
        IReadOnlyList<MemberState> members = await reports.GetAsync();
        MemberReport[] responses = [.. members.Select(member => member.Report).OfType<MemberReport>()];
        IEnumerable<MemberReport> present =
            members.Where(member => member.Problem is null).Select(member => member.Report).OfType<MemberReport>();
        StoreRoot? root = OpenRoot;
        (JobPage jobs, HashSet<string> onDemand) =
            root is null ? (JobPage.Empty, []) : await _jobs.ReadAsync(root, query, time.GetUtcNow());
        (GroupPage groups, HashSet<string> groupNames) = root is null ? (GroupPage.Empty, []) : _groups.Read(root, query);
        return new DashboardState(
            $"{node.Status.Member}", time.GetUtcNow(), store.Since, [.. members.Select(ToRow)], Leaderships.Of(responses, MaxLeaderships),
            Leaderships.LostAt(present), await ElectionsAsync(query, groupNames, onDemand), Refused(responses),
            responses.Min(report => report.WatchedSince), node.Root.Access.IsEnabled, jobs, groups);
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
            report is null ? [] : [.. report.Troubles.TakeLast(MaxIncidents)],
            report?.Health);
    }

    private async ValueTask<ElectionPage> ElectionsAsync(PageQuery query, HashSet<string> groups, HashSet<string> onDemand)
    {
        if (node.Root.Access.IsEnabled) return new ElectionPage(0, 0, []);
        (ElectionPage page, LeaseId[] shown) = store.Elections.Read(elections =>
        {
            Election[] found = [.. elections.Values
                .Where(election => election.Present is not null || !onDemand.Contains(election.Name))
                .Where(election => Matches(election, query, groups))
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

    /// <summary>The seats of groups show only in a search, because each group lists its members itself.</summary>
    private static bool Matches(Election election, PageQuery query, HashSet<string> groups) => query.Search is ""
        ? SeatName.GroupOf(election.Name) is not { } group || !groups.Contains(group)
        : query.Matches(election.Name) || query.Matches(election.Present?.Holder);

    private static ElectionRow ToRow(Election election, PageQuery query) => new(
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
            .Take(RefusedWriteList.Capacity),
    ];
}
