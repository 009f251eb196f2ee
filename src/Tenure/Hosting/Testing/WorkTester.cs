using System.Globalization;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Groups;
using Tenure.Jobs;
using Tenure.Protocols.Groups;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>
/// Runs a job, leader work or a tenant's work once in a test, with its filters, services and fences, and throws its exception. It
/// needs no host and no backend. Call <c>AddWorkTester</c>, and get it from the container.
/// </summary>
/// <remarks>Each run raises the fences, which locks out a real leader. Use it only on a test's own database.</remarks>
public sealed class WorkTester
{
    private readonly IServiceProvider _services;
    private readonly Lock _gate = new();
    private long _lastTick;

    internal WorkTester(IServiceProvider services) => _services = services;

    /// <summary>
    /// Whether another replica takes over just before each run. As after a pause, the lease has ended, but the work is
    /// cancelled only two seconds after the first refusal. Each fenced write throws a <see cref="FenceRefusedException"/>.
    /// </summary>
    public bool IsFormerLeader { get; set; }

    /// <summary>Whether the last run of a job did not succeed, has an attempt left, and no filter has ended its retries.</summary>
    public bool WouldRetry { get; private set; }

    private IEnumerable<HostedElection> Elections =>
        Registration.AllIn(_services).Select(each => _services.GetRequiredKeyedService<HostedElection>(each.Name));

    /// <summary>Runs a job for a new tick, at the time of the container's <see cref="TimeProvider"/>.</summary>
    /// <param name="job">The job's name.</param>
    /// <param name="tenant">For a job with tenants. Their list is not read.</param>
    /// <param name="cancellationToken">Cancels the run, which then throws.</param>
    public Task RunJobAsync(string job, string? tenant = null, CancellationToken cancellationToken = default)
    {
        long time = Timetable.Now(_services.GetService<TimeProvider>() ?? TimeProvider.System);
        // An atomic job skips a tick that is not later than the last one.
        lock (_gate) time = _lastTick = Math.Max(time, _lastTick + 1);
        Tick tick = new(job, DateTimeOffset.FromUnixTimeMilliseconds(time)) { ScheduleName = tenant };
        return RunTickAsync(tick, mustBeNew: true, cancellationToken);
    }

    /// <summary>Runs one attempt of a tick. The job's <see cref="ScheduleOptions.Timeout"/> does not apply.</summary>
    /// <param name="tick">Has the job's name, the time, the attempt, and the tenant as <see cref="Tick.ScheduleName"/>.</param>
    /// <param name="cancellationToken">Cancels the run, which then throws.</param>
    public Task RunJobAsync(Tick tick, CancellationToken cancellationToken = default) =>
        RunTickAsync(tick, mustBeNew: false, cancellationToken);

    /// <summary>Runs all works of an election's <c>RunWhileLeader</c>, until they return, one throws or the token ends them.</summary>
    /// <remarks>A hosted service does not return, even when it has finished, so it needs the token.</remarks>
    /// <param name="election">The election's name.</param>
    /// <param name="cancellationToken">Cancels the works, as the stop of a host does. That is not a failure.</param>
    public Task RunLeaderWorkAsync(string election, CancellationToken cancellationToken = default)
    {
        HostedElection hosted = Find("election with RunWhileLeader", election, each => WorksOf(each).Any());
        return RunAllAsync(hosted, election, [.. WorksOf(hosted).Select(work => (WorkCall)work.CallAsync)], cancellationToken);

        static IEnumerable<LeaderWork> WorksOf(HostedElection hosted) =>
            (hosted.Registration.Workload as LeaderWorkload)?.Works.Where(work => work.IsUserCode) ?? [];
    }

    /// <summary>Runs a group's work for one tenant or partition, until it returns, throws or the token ends it.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="name">The tenant in a group of names, whose source is not read. Otherwise, the partition's number.</param>
    /// <param name="cancellationToken">Cancels the work, as the stop of a host does. That is not a failure.</param>
    public Task RunGroupWorkAsync(string group, string name, CancellationToken cancellationToken = default)
    {
        HostedElection hosted = Find("group with work", group, each => each.Registration.Workload is MemberWorkload);
        MemberWorkload member = (MemberWorkload)hosted.Registration.Workload!;
        Partition partition = PartitionOf(group, name);
        string scope = GroupScope.OfChecked(group, partition.Name);
        return RunAllAsync(hosted, scope, [(services, lost) => member.CallAsync(services, partition, lost)], cancellationToken);
    }

    /// <summary>
    /// Runs the test's own code as a leader, without filters: to fill a guarded table, or to call a work that the test has created.
    /// </summary>
    /// <param name="election">The name of an election or a job set. In a group, add a slash and the tenant or partition.</param>
    /// <param name="code">Gets the services of its own scope, the leadership, and a token that is cancelled at its end.</param>
    public Task RunAsLeaderAsync(string election, Func<IServiceProvider, Leadership, CancellationToken, Task> code)
    {
        ArgumentNullException.ThrowIfNull(election);
        ArgumentNullException.ThrowIfNull(code);
        HostedElection hosted = Elections.Where(Has).MaxBy(each => each.Name.Length) ?? throw Unknown(
            "election", election, Elections.Select(each => each.Registration.HasPartitions ? $"{each.Name}/TENANT" : each.Name));
        return RunAllAsync(hosted, election, [(scope, lost) => code(scope.ServiceProvider, scope.Leadership, lost)], default);

        bool Has(HostedElection each) => each.Registration.HasPartitions ? GroupScope.Contains(each.Name, election) : each.Name == election;
    }

    private static ArgumentException Unknown(string kind, string name, IEnumerable<string> known) => new(
        $"These services have no {kind} '{name}'. They have: {string.Join(", ", known.Take(20).DefaultIfEmpty("none"))}.");

    private static void ThrowIfStalled(TestLeadership leader)
    {
        if (leader.Leadership.LossReason == LossReason.Stalled)
            throw new TimeoutException($"The work of '{leader.Leadership.Token.Scope}' made no progress, so its leadership has ended.");
    }

    private HostedElection Find(string kind, string name, Func<HostedElection, bool> isOfKind) =>
        Elections.Where(isOfKind).FirstOrDefault(each => each.Name == name)
        ?? throw Unknown(kind, name, Elections.Where(isOfKind).Select(each => each.Name));

    private Partition PartitionOf(string group, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        GroupLayout layout = _services.OptionsOf<GroupOptions>(group).Layout;
        if (layout.Kind == GroupKind.Names) return new Partition(group, layout.PartitionOf(name), name);
        return int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number < layout.Count
            ? new Partition(group, number)
            : throw new ArgumentException($"The partitions of '{group}' are numbers below {layout.Count}, not '{name}'.", nameof(name));
    }

    private async Task RunTickAsync(Tick tick, bool mustBeNew, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(tick);
        CallerContext.Leave();
        RegisteredJob[] jobs = [.. Elections.SelectMany(RegisteredJob.In)];
        RegisteredJob job = Array.Find(jobs, each => each.Has(tick)) ?? throw Unknown("job", tick.Job, jobs.Select(each => each.Name));
        Tick own = job.ForRun(tick);
        bool hasAttemptLeft = own.Attempt < job.Set.OptionsOf(job.Declared).AttemptsInUse;

        await using TestLeadership leader = await TestLeadership.BeginAsync(job.Hosted, own.Job, IsFormerLeader);
        using TickRun run = new(job.Hosted.Election, leader.Leadership, CancellationToken.None) { IsRetried = _ => hasAttemptLeft };
        await using CancellationTokenRegistration cancelled = cancellationToken.Register(() => run.Abort("a cancellation"));
        TickResult result = await run.ExecuteAsync((_, _) => run.Work.ExecuteAsync(job.Hosted.WorkServices, RunAsync), own, timeout: null);
        await run.FindHungAsync();

        WouldRetry = result.Status != RunStatus.Succeeded && run.IsRetriedAfter(result.Status);
        if (result.Outcome.Thrown is { } thrown) ExceptionDispatchInfo.Throw(thrown);
        ThrowIfStalled(leader);
        if (result.Status != RunStatus.Succeeded) throw TickAttempt.ReturnedLate(own);
        if (mustBeNew && run.Positions?.Any(found => !found.IsCommitted && own.IsCoveredBy(found.Tick)) == true)
        {
            throw new InvalidOperationException(
                $"The tick {own} was skipped, because an earlier test has committed it. Use a new database, or advance the clock.");
        }

        Task RunAsync(WorkScope scope, CancellationToken lost)
        {
            leader.OnStarting();
            return TickAttempt.RunAsync(job.Declared.Work, run, scope, own, lost);
        }
    }

    private async Task RunAllAsync(HostedElection hosted, string scope, WorkCall[] works, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await using TestLeadership leader = await TestLeadership.BeginAsync(hosted, scope, IsFormerLeader);
        using WorksUnderTest all = new(hosted, leader, works, cancellationToken);
        await all.RunAsync();
        ThrowIfStalled(leader);
    }
}
