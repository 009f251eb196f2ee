using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Dashboard;
using Tenure.Protocols.Schedules;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>Puts together what the page shows, from the replicas' reports and the stores.</summary>
internal sealed class ApplicationView
{
    private const int MaxProblems = 20;

    private readonly IServiceProvider _services;
    private readonly bool _isReadOnly;
    private readonly LocalReplica _self;
    private readonly ApplicationReplicas _replicas;
    private readonly Lazy<ApplicationWorks> _works;
    private readonly HostedElection[] _hosted;
    private readonly DateTimeOffset _started;

    public ApplicationView(IServiceProvider services, LocalReplica self, bool isReadOnly)
    {
        _services = services;
        _isReadOnly = isReadOnly;
        _self = self;
        _hosted = [.. self.Hosted];
        HostedElection[] applications = [.. _hosted.Where(hosted => hosted.Registration.IsApplication)];
        Cache = new ReadCache(services.GetService<TimeProvider>() ?? TimeProvider.System);
        _replicas = new ApplicationReplicas(self, Cache, services.GetRequiredService<IHostEnvironment>().IsDevelopment());
        Jobs = new ApplicationJobs(applications, _replicas, Cache);
        FormerJobs = new FormerJobs(applications, Cache);
        _works = new(OpenWorks);
        _started = Cache.Now;
    }

    public ReadCache Cache { get; }

    public ApplicationJobs Jobs { get; }

    public FormerJobs FormerJobs { get; }

    public ApplicationReplicas Replicas => _replicas;

    /// <summary>Returns null if no replica has the group.</summary>
    public async Task<PartitionGroup?> FindGroupAsync(string name) => _services.GetKeyedService<PartitionGroup>(name)
        ?? _works.Value.List(await _replicas.ReadAsync()).FirstOrDefault(work => work.Election.Name == name)?.Group?.Group;

    public async Task<ApplicationState> ReadAsync(PageQuery query)
    {
        Cache.RemoveOlderThan(ReadCache.Lasting);
        ConcurrentQueue<ProblemRow> failures = [];
        Task<ReplicaPage> replicas = _replicas.ReadAsync();
        Task<JobPage> jobs = Jobs.ReadAsync(query, replicas, failures.Enqueue);
        Task<IReadOnlyList<FormerJobRow>> formerJobs = FormerJobs.SearchAsync(query.Search, replicas, failures.Enqueue);

        // Nothing from before an outage may show beside it.
        if ((await replicas).IsUnreachable) Cache.RemoveOlderThan(ReadCache.Live);

        // The headline and the search cover all groups and elections, not only those that show.
        PageWork[] works = _works.Value.List(await replicas);
        var readGroups = Task.WhenAll(works.Where(work => work.Group is not null).Select(work => ReadGroupAsync(work, query, failures)));
        var readElections = Task.WhenAll(works.Where(work => work.Group is null).Select(work => ReadElectionAsync(work, failures)));
        await Task.WhenAll(jobs, formerJobs, readGroups, readElections);
        GroupRow[] groups = [.. (await readGroups).Select(group => group.Row).OfType<GroupRow>()];
        ElectionRow[] elections = [.. (await readElections).OfType<ElectionRow>()];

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
            PageOf(groups, query),
            PageOf(elections, await replicas, query),
            [.. refused.Take(RefusedWriteList.Capacity)],
            _started,
            (await replicas).With(LeaseHolders(await jobs, groups, elections)))
        {
            TenantProblems = (await jobs).TenantsWithProblems.Union((await readGroups).SelectMany(group => group.Failing)).Count(),
            Embedded = _hosted.Select(hosted => hosted.Election.Health.GetStatus().Members).FirstOrDefault(members => members is not null),
        };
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

    private static string RoleOf(ElectionHealth health)
    {
        if (health.Leadership is not null) return "leads";
        return health.IsCampaigning || health.WaitsForOtherKind ? "stands by" : "is not campaigning";
    }

    private static async Task<(GroupRow? Row, IEnumerable<string> Failing)> ReadGroupAsync(
        PageWork work, PageQuery query, ConcurrentQueue<ProblemRow> failures)
    {
        (GroupRow row, IEnumerable<string> failing) = await work.Group!.ReadAsync(query, work.IsFound ? failures.Enqueue : _ => { });
        work.IsFound |= row.Changes.Count > 0;
        return (work.IsFound ? row : null, failing);
    }

    private async Task<ElectionRow?> ReadElectionAsync(PageWork work, ConcurrentQueue<ProblemRow> failures)
    {
        LeaderElection election = work.Election;
        // With the role in the key, this replica's own victory or loss shows at once.
        string role = RoleOf(election.Health);
        (LeaderInfo? leader, _, Exception? error) = await Cache.GetAsync(
            (election, role), ReadCache.Recent, timeout => election.GetLeaderAsync(timeout).AsTask());
        work.IsFound |= leader is not null;
        if (!work.IsFound) return null;
        if (error is not null) failures.Enqueue(ProblemRow.Unreachable(election.Name, error));
        return new(election.Name, leader?.CandidateId, leader?.TokenNumber) { Role = role, Error = error?.Message };
    }

    private ApplicationWorks OpenWorks()
    {
        ApplicationWorks works = new(_hosted, Cache);
        _services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(works.Dispose);
        return works;
    }
}
