using System.Collections.Concurrent;
using System.Text;

namespace Tenure.Contract;

/// <summary>
/// The contract of <c>AddTenure</c> with <c>WithoutDatabase</c>. Inherit it if your backend offers records. The ticks follow
/// a manual clock, and leaders resign, so the tests wait only for the service. If it is polled, choose a short interval.
/// </summary>
public abstract partial class ScheduleContract : ElectionTestBase
{
    private const string Hourly = "0 * * * *";

    private static readonly DateTimeOffset Midnight = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly ManualClock _clock = new(Midnight);
    private readonly Dictionary<string, JobReplica> _replicas = [];
    private readonly ConcurrentQueue<(Tick Tick, string Candidate)> _starts = [];
    private ICoordinator _coordinator = null!;

    /// <summary>A client that does not campaign.</summary>
    private ScheduledJob _job = null!;

    /// <summary>No test waits for a lease to expire, and none expects that.</summary>
    protected override TimeSpan Lease => TimeSpan.FromSeconds(20);

    private string Application => $"app-{Election}";

    /// <summary>The planned instants of all starts, in hours since midnight.</summary>
    private double[] StartedHours => [.. _starts.Select(start => (start.Tick.Time - Midnight).TotalHours)];

    public override async Task DisposeAsync()
    {
        await Task.WhenAll(_replicas.Values.Select(replica => replica.StopAsync())).WaitAsync(Deadline);
        foreach (JobReplica replica in _replicas.Values) replica.Dispose();
        await base.DisposeAsync();
    }

    /// <summary>Returns the service. Tests may share it.</summary>
    protected abstract Task<ICoordinator> CoordinatorAsync();

    [SkippableFact]
    public async Task Three_candidates_start_each_tick_once_also_while_leaders_stop()
    {
        foreach (string id in (string[])["a", "b", "c"]) await StartAsync(id);
        await IdleUntilAsync(1);

        for (int hour = 1; hour <= 6; hour++)
        {
            Task stopped = hour is 3 or 5 ? StopAsync(_starts.Last().Candidate) : Task.CompletedTask;
            await PassAsync(hour, next: hour + 1);
            await stopped;
        }

        StartedHours.ShouldBe([1, 2, 3, 4, 5, 6]);
        _starts.DistinctBy(start => start.Candidate).Count().ShouldBe(3);
        (await StatusAsync()).Runs.Reverse().Select(run => (run.Tick, run.CandidateId, run.Result))
            .ShouldBe(_starts.Select(start => (start.Tick, start.Candidate, RunResult.Succeeded)));
    }

    [SkippableTheory]
    [InlineData(MissedTicks.None, 1.01, new double[] { 1 }, 0)] // A takeover loses no tick, whatever the policy.
    [InlineData(MissedTicks.None, 3.5, new double[0], 3)]
    [InlineData(MissedTicks.Latest, 3.5, new double[] { 3 }, 2)]
    [InlineData(MissedTicks.All, 3.5, new double[] { 1, 2, 3 }, 0)]
    public async Task Ticks_without_a_leader_run_late_or_are_counted(MissedTicks policy, double hour, double[] started, int skipped)
    {
        await StartAsync("a");
        await IdleUntilAsync(1);
        await StopAsync("a");
        _clock.MoveTo(At(hour));

        await StartAsync("b", configure: job => job.Missed = policy);

        (await IdleUntilAsync(Math.Ceiling(hour))).SkippedTicks.ShouldBe(skipped);
        StartedHours.ShouldBe(started);
    }

    /// <summary>To its successor, a leader that stalls without its lease is the same as one that was killed.</summary>
    [SkippableTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task An_interrupted_tick_is_reported_and_only_attempts_repeat_it(int attempts)
    {
        using SemaphoreSlim stall = new(0);
        await StartAsync("a", configure: job => job.Attempts = attempts, work: async (_, _) =>
        {
            await Leadership.Current!.ResignAsync(CancellationToken.None);
            await stall.WaitAsync(Deadline, CancellationToken.None);
        });
        await IdleUntilAsync(1);
        _clock.MoveTo(At(1));
        await StartsAsync(1);

        await StartAsync("b", configure: job => job.Attempts = attempts);
        await IdleUntilAsync(2);
        stall.Release(); // The late result must not replace the successor's.
        await StopAsync("a");
        await PassAsync(2, next: 3);

        string first = $"{Election}/2030-01-01T01:00:00Z", second = $"{Election}/2030-01-01T02:00:00Z";
        List<(string Id, int Attempt, string Candidate, RunResult)> runs =
            [(first, 1, "a", RunResult.Interrupted), (second, 1, "b", RunResult.Succeeded)];
        if (attempts > 1) runs.Insert(1, (first, 2, "b", RunResult.Succeeded));
        (await StatusAsync()).Runs.Reverse().Select(run => (run.Tick.Id, run.Tick.Attempt, run.CandidateId, run.Result)).ShouldBe(runs);
        _starts.Select(start => (start.Tick.Id, start.Tick.Attempt, start.Candidate))
            .ShouldBe(runs.Select(run => (run.Id, run.Attempt, run.Candidate)));
    }

    [SkippableFact]
    public async Task A_process_that_does_not_campaign_pauses_runs_and_resumes_the_job()
    {
        await StartAsync("a");
        await IdleUntilAsync(1);

        await _job.PauseAsync();
        _clock.MoveTo(At(2.5));
        await _job.RunNowAsync();
        await UntilAsync("the requested run", async () => (await StatusAsync()).Runs is [{ IsManual: true, Result: RunResult.Succeeded }]);
        _clock.MoveTo(At(3.5));
        await _job.ResumeAsync();
        await IdleUntilAsync(4);

        (await PassAsync(4, next: 5)).SkippedTicks.ShouldBe(0);
        StartedHours.ShouldBe([2.5, 4]);
    }

    [SkippableFact]
    public async Task A_changed_expression_counts_from_the_change_and_repeats_no_tick()
    {
        await StartAsync("a");
        await IdleUntilAsync(1);
        await StopAsync("a");
        _clock.MoveTo(At(0.6));

        await StartAsync("b", "*/15 * * * *");
        (await IdleUntilAsync(0.75)).Expression.ShouldBe("*/15 * * * *");
        await PassAsync(0.75, next: 1);
        await PassAsync(1, next: 1.25);
        await StopAsync("b");
        await StartAsync("c"); // The deployment is rolled back.
        await IdleUntilAsync(2);

        StartedHours.ShouldBe([0.75, 1]);
    }

    [SkippableTheory]
    [InlineData("schedule 1\n{\"expression\":", "is damaged")]
    [InlineData("schedule 2\n{}", "upgrade Tenure")]
    public async Task A_record_that_is_damaged_or_has_a_later_format_is_left_alone(string content, string problem)
    {
        IVersionedObject record = Candidate(await CoordinatorAsync(), "b").OpenRecord("schedule");
        string? version = await record.TryWriteAsync(Encoding.UTF8.GetBytes(content), expected: null, default);

        JobReplica replica = await StartAsync("a");

        await UntilAsync("the health check's problem", () => replica.ReportsAsync(problem));
        (await Should.ThrowAsync<LeaderElectionException>(_job.PauseAsync())).Message.ShouldContain(problem);
        await StopAsync("a");
        (await record.ReadAsync(default))!.Version.ShouldBe(version);
    }

    private static DateTimeOffset At(double hour) => Midnight.AddSeconds(Math.Round(hour * 3600));

    private Task<JobReplica> StartAsync(
        string id,
        string expression = Hourly,
        Action<ScheduleOptions>? configure = null,
        Func<Tick, CancellationToken, Task>? work = null) =>
        StartReplicaAsync(id, application => application.AddJob(Election, expression, Noted(id, work), configure));

    /// <summary>The replica runs one job at a time.</summary>
    private async Task<JobReplica> StartReplicaAsync(string id, Action<TenureBuilder> add, TimeSpan? drainTimeout = null)
    {
        _coordinator ??= await CoordinatorAsync();
        _job ??= OpenSet().GetJob(Election);
        JobReplica replica = new(
            Application,
            election => CandidateWithSiblings(id, election, drainTimeout),
            _clock,
            application => add(application.Configure(options => options.ConfigureJobSet(set => set.MaxConcurrentRuns = 1))));
        _replicas.Add(id, replica);
        await replica.StartAsync().WaitAsync(Deadline);
        return replica;
    }

    private JobSet OpenSet() => new(CandidateWithSiblings("c", Application, drainTimeout: null), _clock);

    private LeaderElection CandidateWithSiblings(string id, string election, TimeSpan? drainTimeout)
    {
        LeaderElection own = Candidate(_coordinator, id, drainTimeout: drainTimeout, election: election);
        if (own.HasSiblings) return own;

        // A candidate with a backend for one election cannot open the others, as it could in a host.
        return new LeaderElection(
            own.Context,
            own.Backend,
            connect: job => _coordinator.CreateCandidate(job.Name, job.Options, TimeProvider.System).Backend);
    }

    private Func<IServiceProvider, Tick, CancellationToken, Task> Noted(string id, Func<Tick, CancellationToken, Task>? work) =>
        (_, tick, lost) =>
        {
            _starts.Enqueue((tick, id));
            return work?.Invoke(tick, lost) ?? Task.CompletedTask;
        };

    private Task StartsAsync(int count) => UntilAsync($"{count} starts", () => Task.FromResult(_starts.Count >= count));

    private Task StopAsync(string id) => _replicas[id].StopAsync().WaitAsync(Deadline);

    private Task<JobStatus> PassAsync(double hour, double next)
    {
        _clock.MoveTo(At(hour));
        return IdleUntilAsync(next);
    }

    /// <summary>Returns when the job has nothing left to do before its tick at this hour.</summary>
    private async Task<JobStatus> IdleUntilAsync(double hour)
    {
        JobStatus? status = null;
        await UntilAsync($"the job waits for its tick at {At(hour):t}", async () =>
            (status = await _job.GetStatusAsync()) is { NextAttempt: null, Runs: not [{ Result: RunResult.Running }, ..] }
            && status.NextTick == At(hour));
        return status!;
    }

    private async Task<JobStatus> StatusAsync() => (await _job.GetStatusAsync()).ShouldNotBeNull();
}
