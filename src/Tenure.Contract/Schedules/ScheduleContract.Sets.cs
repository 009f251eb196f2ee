using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Contract;

// The jobs of AddJobs, whose elections are opened for each tick. All backends run these tests, so each covers much.
public abstract partial class ScheduleContract
{
    private string SetName => $"set-{Election}";

    [SkippableFact]
    public async Task A_set_spreads_and_lists_the_jobs_of_tenants_with_any_names()
    {
        string[] tenants = ["Müller & Söhne/50% ..", "müller & söhne/50% .."];
        IEnumerable<NamedSchedule> schedules = tenants.Select(tenant => new NamedSchedule(tenant, Hourly));
        JobSet set = new(await SetCandidateAsync("c"), _clock);
        foreach (string id in (string[])["a", "b"])
        {
            await StartSetAsync(id, jobs => jobs.AddForEach(
                Election, (_, _) => Task.FromResult(schedules), Noted(id, (_, _) => StartsAsync(2))));
        }

        await UntilAsync("the jobs are listed", async () => (await set.ListJobsAsync()).Count == 2);
        _clock.MoveTo(At(1));

        await UntilAsync("both runs succeed", async () =>
            (await set.ListJobsAsync()).All(job => job.Runs is [{ Result: RunResult.Succeeded }]));
        _starts.Select(start => start.Tick.ScheduleName).ShouldBe(tenants, ignoreOrder: true);
        _starts.Select(start => start.Candidate).ShouldBe(["a", "b"], ignoreOrder: true);
    }

    [SkippableFact]
    public async Task A_job_of_a_set_is_cancelled_runs_again_and_is_removed()
    {
        await StartSetAsync("a", jobs => jobs.Add(Election, Hourly, Noted("a", RunAsync), job =>
        {
            job.KeepOutput = true;
            job.SkipWhileRunning = true;
        }));
        await IdleUntilAsync(1);
        await PassAsync(1, next: 2);

        _clock.MoveTo(At(2));
        await StartsAsync(2);
        _clock.MoveTo(At(3.5));
        (await _job.CancelRunAsync()).ShouldBeTrue();
        (await IdleUntilAsync(4)).SkippedByReason[TickSkipReason.StillRunning].ShouldBe(1);
        await _job.RunAgainAsync(At(1));
        await UntilAsync("the history", async () => await _job.GetHistoryAsync()
            is [{ Result: RunResult.Succeeded }, { IsCancellationRequested: true }, { ErrorMessage: "no prices", Output: not null }]);
        await StopAsync("a");
        await _job.RemoveAsync();

        StartedHours.ShouldBe([1, 2, 1]);
        (await new JobSet(await SetCandidateAsync("c")).ListJobsAsync()).ShouldBeEmpty();

        static Task RunAsync(Tick tick, CancellationToken lost)
        {
            if (tick.IsRerun) return Task.CompletedTask;
            return tick.Time == At(1) ? throw new IOException("no prices") : Task.Delay(Deadline, lost);
        }
    }

    [SkippableFact]
    public async Task A_job_moves_to_a_set_under_a_new_name_and_back_and_a_planned_stop_uses_no_attempt()
    {
        await StartAsync("a");
        await IdleUntilAsync(1);
        var work = Noted("b", (_, lost) => Task.Delay(Deadline, lost));
        await StartSetAsync("b", jobs => jobs.Add($"new-{Election}", Hourly, work, job =>
        {
            job.FormerName = Election;
            TryTwice(job);
        }));
        await PassAsync(1, next: 2);

        await StopAsync("a");
        _clock.MoveTo(At(2));
        await StartsAsync(2);
        await StartAsync("c", configure: TryTwice, work: _ => throw new IOException());
        await StopAsync("b");
        await IdleUntilAsync(3);

        StartedHours.ShouldBe([1, 2, 2, 2]);
        _starts.Select(start => start.Candidate).ShouldBe(["a", "b", "c", "c"]);
        _starts.ShouldAllBe(start => start.Tick.Job == Election);

        static void TryTwice(ScheduleOptions job)
        {
            job.Attempts = 2;
            job.RetryDelay = TimeSpan.Zero;
        }
    }

    [SkippableFact]
    public async Task A_job_of_a_set_starts_after_its_jitter_times_out_and_is_retried_only_until_its_next_tick()
    {
        await StartSetAsync("a", jobs => jobs.Add(Election, Hourly, Noted("a", (_, lost) => Task.Delay(Deadline, lost)), job =>
        {
            job.Jitter = TimeSpan.FromMinutes(10);
            job.Timeout = TimeSpan.FromMilliseconds(100);
            job.Attempts = 2;
            job.RetryDelay = TimeSpan.FromHours(1);
            job.RetryUntilNextTick = true;
        }));
        JobStatus first = await IdleUntilAsync(1);

        _clock.MoveTo(At(1).AddMilliseconds(first.State.NextDelay));
        JobStatus second = await IdleUntilAsync(2);

        // One delay in 600,000 is zero.
        (first.State.NextDelay + second.State.NextDelay).ShouldBePositive();
        second.Runs.ShouldHaveSingleItem().Error.ShouldStartWith("a timeout of 0.1 s");
        StartedHours.ShouldBe([1]);
    }

    private Task StartsAsync(int count) => UntilAsync($"{count} starts", () => Task.FromResult(_starts.Count >= count));

    private Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> Noted(
        string id, Func<Tick, CancellationToken, Task> work) => (_, tick, _, lost) =>
    {
        _starts.Enqueue((tick, id));
        return work(tick, lost);
    };

    /// <summary>The replica runs one job at a time.</summary>
    private async Task StartSetAsync(string id, Action<LeaderElectionBuilder> addJobs)
    {
        _job ??= new JobSet(await SetCandidateAsync("c"), _clock).GetJob(Election);
        JobReplica replica = new(
            await SetCandidateAsync(id), _clock, set => addJobs(set.RunJobs(options => options.MaxConcurrentRuns = 1)));
        _replicas.Add(id, replica);
        await replica.StartAsync();
    }

    private async Task<LeaderElection> SetCandidateAsync(string id)
    {
        _coordinator ??= await CoordinatorAsync();
        LeaderElection own = Candidate(_coordinator, id, drainTimeout: TimeSpan.FromMilliseconds(200), election: SetName);
        if (own.HasSiblings) return own;

        // A candidate with a backend for one election cannot open the others, as it could in a host.
        return new LeaderElection(
            own.Context,
            own.Backend,
            connect: job => _coordinator.CreateCandidate(job.Name, job.Options, TimeProvider.System).Backend);
    }
}
