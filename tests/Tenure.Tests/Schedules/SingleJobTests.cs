using Microsoft.Extensions.Hosting;
using Tenure.Tests.JobSets;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.Schedules;

/// <summary>Replicas that hold a job's lease all the time, as those of <c>tenure run</c> do.</summary>
public sealed class SingleJobTests : IAsyncLifetime
{
    private readonly SetReplicas _replicas = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _replicas.DisposeAsync();

    [Fact]
    public async Task A_job_moves_from_its_own_election_to_a_set_and_back()
    {
        IHost before = await StartAsync("before", "@hourly");
        await PassAsync(before);
        IHost set = await _replicas.StartAsync("set", jobs => jobs.AddJob("job", "@hourly", _replicas.Run));
        await PassAsync(before);
        await before.StopAsync();
        await PassAsync(before);
        IHost after = await StartAsync("after", "@hourly");
        await Eventually.IsTrueAsync("it leads", () => after.Services.Election("job").Health.Leadership is not null);
        await PassAsync(after);
        await set.StopAsync();
        await PassAsync(after);

        _replicas.Started.Select(run => $"{run.Tick.Time.Hour} {run.Replica}")
            .ShouldBe(["1 before", "2 before", "3 set", "4 after", "5 after"]);
    }

    [Fact]
    public async Task A_failed_run_keeps_the_leadership()
    {
        _replicas.Work = (_, _) => throw new IOException();
        IHost host = await StartAsync("a", "@hourly");
        Leadership first = host.Services.Election("job").Health.Leadership.ShouldNotBeNull();

        await PassAsync(host);
        await PassAsync(host);

        first.LossReason.ShouldBeNull();
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_standby_finishes_its_run_before_it_hands_over()
    {
        TaskCompletionSource finish = new();
        _replicas.Work = (_, lost) => finish.Task.WaitAsync(lost);
        IHost standby = await StartAsync("standby", "@hourly", Preference.Standby);
        _replicas.Clock.Advance(Hour);
        await _replicas.StartsAsync(1);

        await StartAsync("preferred", "@hourly", Preference.Preferred);
        await _replicas.LogsAsync("lets tick");
        finish.SetResult();

        (await EndedAsync(standby)).Result.ShouldBe(RunResult.Succeeded);
    }

    [Fact]
    public async Task A_job_that_a_replica_leads_is_not_removed()
    {
        IHost host = await StartAsync("a", "@hourly");

        (await Should.ThrowAsync<LeaderElectionException>(JobOf(host).RemoveAsync())).Message.ShouldContain("leads it");
    }

    [Fact]
    public async Task A_disabled_replica_leaves_the_job_to_others()
    {
        await _replicas.StartPermanentAsync("disabled", new() { Expression = "@daily", Enabled = false });
        await _replicas.LogsAsync("is disabled");

        await PassAsync(await StartAsync("enabled", "@hourly"));

        _replicas.Started.ShouldHaveSingleItem().Replica.ShouldBe("enabled");
        _replicas.Elections.CountCandidates("job").ShouldBe(1);
    }

    [Fact]
    public async Task Two_schedules_are_logged_on_both_sides()
    {
        await StartAsync("a", "@yearly");
        await StartAsync("b", "@monthly");

        await _replicas.LogsAsync("this replica has schedule '@monthly' in UTC, but another one's schedule '@yearly'");
        await _replicas.LogsAsync("' has schedule '@monthly' in UTC, but schedule '@yearly' in UTC applies");
    }

    private ScheduledJob JobOf(IHost host) => new(host.Services.Election("job"), _replicas.Clock);

    /// <summary>Returns when the job has its record.</summary>
    private async Task<IHost> StartAsync(string id, string expression, Preference preference = Preference.None)
    {
        IHost host = await _replicas.StartPermanentAsync(id, new() { Expression = expression, Attempts = 1 }, options =>
        {
            options.Preference = preference;
            options.LeaseDuration = TimeSpan.FromSeconds(30);
            options.DrainTimeout = Eventually.Deadline;
        });
        await Eventually.HasAsync("the job's record", JobOf(host).GetStatusAsync);
        return host;
    }

    /// <summary>Lets an hour pass, and waits for the run of its tick on any replica.</summary>
    private Task<JobRun> PassAsync(IHost observer)
    {
        _replicas.Clock.Advance(Hour);
        return EndedAsync(observer);
    }

    private Task<JobRun> EndedAsync(IHost observer) => Eventually.HasAsync("the run has ended", async token =>
        await JobOf(observer).GetStatusAsync(token) is { Runs: [{ Result: not RunResult.Running } last, ..] }
        && last.Tick.Time == _replicas.Clock.GetUtcNow() ? last : null);
}
