using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Dashboard;
using Tenure.Groups;
using Tenure.Protocols.Groups;
using Tenure.Protocols.Schedules;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>Puts together what the page shows, from the host's registrations and their stores.</summary>
internal sealed class ApplicationView
{
    private const int MaxProblems = 20;

    private readonly IServiceProvider _services;
    private readonly bool _isReadOnly;
    private readonly LocalReplica _self;
    private readonly ApplicationReplicas _replicas;
    private readonly HostedElection[] _hosted;
    private readonly DateTimeOffset _started;

    public ApplicationView(IServiceProvider services, LocalReplica self, bool isReadOnly)
    {
        _services = services;
        _isReadOnly = isReadOnly;
        _self = self;
        _hosted = [.. self.Hosted];
        Cache = new ReadCache(services.GetService<TimeProvider>() ?? TimeProvider.System);
        Jobs = new ApplicationJobs(_hosted, Cache);
        FormerJobs = new FormerJobs(_hosted, Cache);
        _replicas = new ApplicationReplicas(self, Cache, services.GetRequiredService<IHostEnvironment>().IsDevelopment());
        _started = Cache.Now;
    }

    public ReadCache Cache { get; }

    public ApplicationJobs Jobs { get; }

    public FormerJobs FormerJobs { get; }

    public async Task<ApplicationState> ReadAsync(PageQuery query)
    {
        Cache.RemoveExpired();
        ConcurrentQueue<ProblemRow> failures = [];
        Task<ReplicaPage> replicas = _replicas.ReadAsync();
        Task<JobPage> jobs = Jobs.ReadAsync(query, replicas, failures.Enqueue);
        Task<IReadOnlyList<FormerJobRow>> formerJobs = FormerJobs.SearchAsync(query.Search, failures.Enqueue);
        // The headline and the search cover all groups and elections, not only those that show.
        Task<GroupRow[]> groups = Task.WhenAll(
            _hosted.Where(hosted => hosted.Registration.HasPartitions).Select(hosted => ReadGroupAsync(hosted, query, failures.Enqueue)));
        Task<ElectionRow[]> elections = Task.WhenAll(
            _hosted.Where(hosted => hosted.Registration is { HasManyElections: false, IsIdle: false })
                .Select(hosted => ReadElectionAsync(hosted, failures.Enqueue)));
        await Task.WhenAll(jobs, formerJobs, groups, elections);

        IEnumerable<ProblemRow> problems = failures
            .Concat(_self.Problems.Select(problem => new ProblemRow(problem.Name, problem.Kind, problem.Message!)))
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
            PageOf(await groups, query),
            PageOf(await elections, await replicas, query),
            [.. refused.Take(RefusedWriteList.Capacity)],
            _started,
            (await replicas).With(LeaseHolders(await jobs, await groups, await elections)));
    }

    private static IEnumerable<string?> LeaseHolders(JobPage jobs, GroupRow[] groups, ElectionRow[] elections) =>
    [
        .. jobs.Rows.SelectMany(job => job.Tenants?.Rows ?? [job])
            .Where(job => job is { Last.Result: RunStatus.Running, IsRunAbandoned: false }).Select(job => job.Last!.Runner),
        .. groups.SelectMany(group => group.Members).Where(member => member.HasLease).Select(member => member.Name),
        .. elections.Select(election => election.Holder),
    ];

    private static GroupPage PageOf(GroupRow[] all, PageQuery query)
    {
        GroupRow[] found = [.. all.Where(query.Finds).OrderByDescending(group => IsDeserted(group) || group.Names?.Problems > 0)];
        return new GroupPage(all.Length, found.Length, [.. found.Take(query.GroupLimit)])
        {
            Deserted = all.Count(IsDeserted),
            NameProblems = all.Sum(group => group.Names?.Problems),
        };

        static bool IsDeserted(GroupRow group) => !group.Members.Any(member => member.HasLease);
    }

    private static ElectionPage PageOf(ElectionRow[] all, ReplicaPage replicas, PageQuery query)
    {
        ElectionRow[] found = [.. all.Where(row => query.Matches(row.Name) || query.Matches(row.Holder))];
        return new(all.Length, found.Length, [.. found.Take(query.Limit).Select(row => row with { Since = replicas.StartOf(row) })]);
    }

    private static StatusReader StatusOf(HostedElection group) => group.GetService<PartitionGroup>().Status;

    private static string RoleOf(ElectionHealth health)
    {
        if (health.Leadership is not null) return "leads";
        return health.IsCampaigning || health.WaitsForOtherKind ? "stands by" : "is not campaigning";
    }

    private async Task<ElectionRow> ReadElectionAsync(HostedElection hosted, Action<ProblemRow> report)
    {
        LeaderElection election = hosted.Election;
        // With the role in the key, this replica's own victory or loss shows at once.
        string role = RoleOf(election.Health);
        (LeaderInfo? leader, _, Exception? error) = await Cache.GetAsync(
            (hosted, role), ReadCache.Recent, timeout => election.GetLeaderAsync(timeout).AsTask());
        if (error is not null) report(ProblemRow.Unreachable(hosted.Name, error));
        return new(hosted.Name, leader?.CandidateId, leader?.TokenNumber) { Role = role, Error = error?.Message };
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
