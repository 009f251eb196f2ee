using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Dashboard;
using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure.AspNetCore;

/// <summary>Puts together what the page shows, from the host's registrations and their stores.</summary>
internal sealed class ApplicationView
{
    private const int MaxProblems = 20;

    private readonly IServiceProvider _services;
    private readonly bool _isReadOnly;
    private readonly HostedElection[] _hosted;
    private readonly DateTimeOffset _started;

    public ApplicationView(IServiceProvider services, bool isReadOnly)
    {
        _services = services;
        _isReadOnly = isReadOnly;
        _hosted = [.. Registry.Of(services).Registrations
            .Select(registration => HostedElection.Find(services, registration.Name))
            .OfType<HostedElection>()
            .OrderBy(hosted => hosted.Name, StringComparer.Ordinal)];
        Cache = new ReadCache(services.GetService<TimeProvider>() ?? TimeProvider.System);
        Jobs = new ApplicationJobs(_hosted, Cache);
        FormerJobs = new FormerJobs(_hosted, Cache);
        _started = Cache.Now;
    }

    public ReadCache Cache { get; }

    public ApplicationJobs Jobs { get; }

    public FormerJobs FormerJobs { get; }

    public async Task<ApplicationState> ReadAsync(PageQuery query)
    {
        Cache.RemoveExpired();
        ConcurrentQueue<ProblemRow> failures = [];
        Task<JobPage> jobs = Jobs.ReadAsync(query, failures.Enqueue);
        Task<IReadOnlyList<FormerJobRow>> formerJobs = FormerJobs.SearchAsync(query.Search, failures.Enqueue);
        Task<GroupPage> groups = ReadGroupsAsync(query, failures.Enqueue);
        Task<ElectionPage> elections = ReadElectionsAsync(query, failures.Enqueue);
        await Task.WhenAll(jobs, formerJobs, groups, elections);

        IEnumerable<ProblemRow> problems = failures.Concat(_hosted.SelectMany(ProblemsOf))
            .DistinctBy(problem => (problem.Name, problem.Kind))
            .OrderBy(problem => problem.Kind != ElectionProblem.ServiceUnreachable)
            .ThenBy(problem => problem.Name, StringComparer.Ordinal);
        IEnumerable<RefusedRow> refused = _hosted
            .SelectMany(hosted => hosted.Election.Journal.RefusedWrites?.All() ?? [])
            .OrderByDescending(row => row.Last);
        return new ApplicationState(
            _services.GetRequiredService<IHostEnvironment>().ApplicationName,
            _hosted.FirstOrDefault()?.Election.Options.CandidateId ?? Environment.MachineName,
            Cache.Now,
            _isReadOnly,
            [.. problems.Take(MaxProblems)],
            await jobs,
            await formerJobs,
            await groups,
            await elections,
            [.. refused.Take(RefusedWriteList.Capacity)],
            _started);
    }

    /// <summary>Leaves out what the list of jobs shows.</summary>
    private static IEnumerable<ProblemRow> ProblemsOf(HostedElection hosted) =>
        from problem in hosted.Election.Health.GetStatus().ProblemsAndWarnings
        where !ApplicationJob.Shows(problem)
        select new ProblemRow(hosted.Name, problem.Kind, OneLine.Of(problem.Message));

    private static StatusReader StatusOf(HostedElection group) => group.GetService<PartitionGroup>().Status;

    private static string RoleOf(ElectionHealth health)
    {
        if (health.Leadership is not null) return "leads";
        return health.IsCampaigning || health.WaitsForOtherKind ? "stands by" : "is not campaigning";
    }

    private async Task<ElectionPage> ReadElectionsAsync(PageQuery query, Action<ProblemRow> report)
    {
        HostedElection[] all = [.. _hosted.Where(hosted => !hosted.Registration.HasManyElections)];
        HostedElection[] found = [.. all.Where(hosted => query.Matches(hosted.Name))];
        ElectionRow[] rows = await Task.WhenAll(found.Take(query.Limit).Select(ReadRowAsync));
        return new ElectionPage(all.Length, found.Length, rows);

        async Task<ElectionRow> ReadRowAsync(HostedElection hosted)
        {
            LeaderElection election = hosted.Election;
            // With the role in the key, this replica's own victory or loss shows at once.
            string role = RoleOf(election.Health);
            (LeaderInfo? leader, _, Exception? error) = await Cache.GetAsync(
                (hosted, role), ReadCache.Recent, timeout => election.GetLeaderAsync(timeout).AsTask());
            if (error is not null) report(ProblemRow.Unreachable(hosted.Name, error));
            return new(hosted.Name, leader?.CandidateId, leader?.TokenNumber) { Role = role, Error = error?.Message };
        }
    }

    private async Task<GroupPage> ReadGroupsAsync(PageQuery query, Action<ProblemRow> report)
    {
        HostedElection[] all = [.. _hosted.Where(hosted => hosted.Registration.HasPartitions)];
        HostedElection[] found = [.. all.Where(hosted => query.Matches(hosted.Name))];
        GroupRow[] rows =
            await Task.WhenAll(found.Take(query.GroupLimit).Select(hosted => ReadGroupAsync(hosted, query, report)));
        return new GroupPage(all.Length, found.Length, rows);
    }

    private async Task<GroupRow> ReadGroupAsync(HostedElection hosted, PageQuery query, Action<ProblemRow> report)
    {
        (GroupSnapshot? group, _, Exception? error) =
            await Cache.GetAsync(hosted, ReadCache.Live, hosted.GetService<PartitionGroup>().GetAsync);
        HashSet<int> leased = [];
        foreach (MemberState[] members in group?.State.Members.Chunk(ReadCache.MaxConcurrentReads) ?? [])
        {
            Reading<bool>[] leases = await Task.WhenAll(members.Select(member => ReadLeaseAsync(hosted, member)));
            leased.UnionWith(members.Where((_, index) => leases[index].Value).Select(member => (int)member.Seat));
            error = leases.FirstOrDefault(lease => lease.Error is not null)?.Error;
            if (error is not null) break;
        }

        // The group's health check reports a damaged record.
        if (error is not (null or GroupRefusedException)) report(ProblemRow.Unreachable(hosted.Name, error));
        GroupState? state = error is null ? group?.State : null;
        GroupRow row = GroupRow.Of(hosted.Name, state, member => leased.Contains(member.Seat));
        if (state is null || state.Layout != GroupLayout.Names) return row with { Error = error?.Message };

        (MemberPages[]? pages, _, error) =
            await Cache.GetAsync(hosted, ReadCache.Recent, timeout => StatusOf(hosted).ReadPagesAsync(state, timeout));
        if (error is null) return row.WithNames(state, pages!, query);
        report(ProblemRow.Unreachable(hosted.Name, error));
        return row with { Names = NamePage.Unavailable("the names cannot be read") };
    }

    private Task<Reading<bool>> ReadLeaseAsync(HostedElection group, MemberState member) => Cache.GetAsync(
        (group, member.Seat, member.Token),
        ReadCache.Recent,
        timeout => StatusOf(group).HasLeaseAsync(member, timeout));
}
