using System.Collections.Concurrent;

namespace Tenure.Contract;

// Steps, works, tenants and the options of a job. All backends run these tests, so each covers much.
public abstract partial class ScheduleContract
{
    [SkippableFact]
    public async Task A_step_runs_once_for_its_version_before_a_work_that_moves_to_the_next_replica()
    {
        ConcurrentQueue<string> events = [];
        foreach ((string id, string version) in new[] { ("a", "1"), ("b", "1"), ("c", "2") })
        {
            await StartReplicaAsync(id, application => application
                .RunAtStartup<IServiceProvider>("seed", (_, _) => NoteAsync($"{id} seeds"), step => step.Version = version)
                .RunWhileLeader<IServiceProvider>($"work-{Election}", (_, _) => NoteAsync($"{id} leads")));
            await UntilAsync("the work runs", () => Task.FromResult(events.Contains($"{id} leads")));
            await StopAsync(id);
        }

        events.ShouldBe(["a seeds", "a leads", "b leads", "c seeds", "c leads"]);

        Task NoteAsync(string text)
        {
            events.Enqueue(text);
            return Task.CompletedTask;
        }
    }

    [SkippableFact]
    public async Task A_set_spreads_and_lists_the_jobs_of_tenants_with_any_names()
    {
        string[] tenants = ["Müller & Söhne/50% ..", "müller & söhne/50% .."];
        foreach (string id in (string[])["a", "b"])
        {
            var work = Noted(id, (_, _) => StartsAsync(2));
            await StartReplicaAsync(id, application => application
                .UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
                .AddTenantJob<IServiceProvider>(Election, Hourly, (services, _, tick, lost) => work(services, tick, lost)));
        }

        JobSet set = OpenSet();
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
        await StartAsync("a", work: RunAsync, configure: job =>
        {
            job.Attempts = 1;
            job.KeepOutput = true;
            job.SkipWhileRunning = true;
        });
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
        (await OpenSet().ListJobsAsync()).ShouldBeEmpty();

        static Task RunAsync(Tick tick, CancellationToken lost)
        {
            if (tick.IsRerun) return Task.CompletedTask;
            return tick.Time == At(1) ? throw new IOException("no prices") : Task.Delay(Deadline, lost);
        }
    }

    [SkippableFact]
    public async Task A_job_gets_a_new_name_and_its_former_one_again_and_a_planned_stop_uses_no_attempt()
    {
        await StartAsync("a");
        await IdleUntilAsync(1);
        await PassAsync(1, next: 2);
        var work = Noted("b", (_, lost) => Task.Delay(Deadline, lost));
        await StartReplicaAsync(
            "b", application => application.AddJob($"new-{Election}", Hourly, work, Rename), drainTimeout: TimeSpan.FromMilliseconds(200));

        await StopAsync("a");
        _clock.MoveTo(At(2));
        await StartsAsync(2);
        await StartAsync("c", configure: TryTwice, work: (_, _) => throw new IOException());
        await StopAsync("b");
        await IdleUntilAsync(3);

        StartedHours.ShouldBe([1, 2, 2, 2]);
        _starts.Select(start => start.Candidate).ShouldBe(["a", "b", "c", "c"]);
        _starts.ShouldAllBe(start => start.Tick.Job == Election);

        void Rename(ScheduleOptions job)
        {
            job.FormerName = Election;
            TryTwice(job);
        }

        static void TryTwice(ScheduleOptions job)
        {
            job.Attempts = 2;
            job.RetryDelay = TimeSpan.Zero;
        }
    }

    [SkippableFact]
    public async Task A_job_of_a_set_starts_after_its_jitter_times_out_and_is_retried_only_until_its_next_tick()
    {
        await StartAsync("a", work: (_, lost) => Task.Delay(Deadline, lost), configure: job =>
        {
            job.Jitter = TimeSpan.FromMinutes(10);
            job.Timeout = TimeSpan.FromMilliseconds(100);
            job.Attempts = 2;
            job.RetryDelay = TimeSpan.FromHours(1);
            job.RetryUntilNextTick = true;
        });
        JobStatus first = await IdleUntilAsync(1);

        _clock.MoveTo(At(1).AddMilliseconds(first.State.NextDelay));
        JobStatus second = await IdleUntilAsync(2);

        // One delay in 600,000 is zero.
        (first.State.NextDelay + second.State.NextDelay).ShouldBePositive();
        second.Runs.ShouldHaveSingleItem().Error.ShouldStartWith("a timeout of 0.1 s");
        StartedHours.ShouldBe([1]);
    }
}
