using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Schedules;

/// <summary>Replicas of <c>RunOnSchedule</c> whose names, schedules or switches differ.</summary>
public sealed class SingleJobTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly Replicas _replicas = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _replicas.DisposeAsync();

    [Fact]
    public async Task A_rename_is_rolled_out_and_back_and_each_tick_starts_once()
    {
        IHost running = await _replicas.StartAsync("@hourly");
        foreach ((string name, string? former) in new[] { ("new", "job"), ("new", null), ("newer", "new"), ("job", null) })
        {
            IHost next = _replicas.Build(name, "@hourly", job => job.FormerName = former);
            await next.StartAsync();
            await _replicas.AdvanceAsync(Hour);
            await running.StopAsync();
            await _replicas.AdvanceAsync(Hour);
            running = next;
        }

        _replicas.Started.Select(tick => tick.Id)
            .ShouldBe(Enumerable.Range(1, 8).Select(hour => $"job/2027-01-01T0{hour}:00:00Z"));
        (await _replicas.StatusAsync()).Name.ShouldBe("newer");
    }

    [Fact]
    public async Task A_renamed_job_that_loses_its_first_election_goes_on_beside_other_work()
    {
        IHost host = _replicas.Build("new", "@hourly", job => job.FormerName = "job", AddOtherWork);
        await host.StartAsync();
        await _replicas.AdvanceAsync(Hour);

        _replicas.Elections.Depose("job");
        await _replicas.LogsAsync("the leadership of 'job' has ended");
        await _replicas.AdvanceAsync(Hour);

        _replicas.Times.ShouldBe(["01 01:00", "01 02:00"]);
    }

    [Fact]
    public async Task A_job_whose_fence_keeps_one_token_is_not_renamed()
    {
        IHost host = await _replicas.StartAsync("@hourly", election: job => job.WithFence(_ => new PlainFence()));
        ScheduledJob outside = new(host.Services.Election("job"));

        (await Should.ThrowAsync<LeaderElectionException>(outside.RenameAsync("new"))).Message.ShouldContain("its fence");

        await _replicas.StartAsync("@hourly");
        await host.StopAsync();
        await _replicas.AdvanceAsync(Hour);
        await _replicas.Job.RenameAsync("new");
    }

    [Fact]
    public async Task A_renamed_job_explains_a_fence_that_keeps_one_token()
    {
        await _replicas.StartAsync("@hourly");
        await _replicas.Job.RenameAsync("new");

        await _replicas.Build("new", "@hourly", configure: null, job => job.WithFence(_ => new PlainFence())).StartAsync();

        await Eventually.IsTrueAsync("the log has the advice", () =>
            _replicas.Log.Lines.Any(line => line.Trace?.Message.Contains("Keep the job's first name") == true));
    }

    [Fact]
    public async Task A_retry_that_is_requested_and_then_cancelled_starts_no_other_run()
    {
        _replicas.Work = (_, _, _) => throw new IOException();
        IHost host = await _replicas.StartAsync("@hourly", job => job.Attempts = 2);
        await _replicas.AdvanceAsync(Hour);
        await host.StopAsync();

        await _replicas.Job.RunAgainAsync(_replicas.Started[0]);
        (await _replicas.Job.CancelRunAsync()).ShouldBeTrue();
        await _replicas.StartAsync("@hourly");
        await _replicas.AdvanceAsync(Hour / 2);

        _replicas.Started.Count.ShouldBe(1);
    }

    [Theory]
    [InlineData("job", null)]
    [InlineData("new", "job")]
    public async Task A_job_is_paused_and_requested_before_its_first_start(string name, string? former)
    {
        IHost host = _replicas.Build(name, "@hourly", job => job.FormerName = former);

        await _replicas.Job.PauseAsync();
        await _replicas.Job.RunNowAsync();
        await host.StartAsync();
        await _replicas.AdvanceAsync(3 * Hour);

        _replicas.Started.Select(tick => (tick.Job, tick.IsManual)).ShouldBe([("job", true)]);
    }

    [Fact]
    public async Task A_job_that_a_replica_has_is_not_removed()
    {
        IHost host = await _replicas.StartAsync("@hourly");
        ScheduledJob outside = new(host.Services.Election("job"));

        (await Should.ThrowAsync<LeaderElectionException>(_replicas.Job.RemoveAsync())).Message.ShouldContain("registered");
        (await Should.ThrowAsync<LeaderElectionException>(outside.RemoveAsync())).Message.ShouldContain("leads it");
    }

    [Fact]
    public async Task A_disabled_replica_is_healthy_and_leaves_the_job_to_others()
    {
        IHost disabled = _replicas.Build("job", "@daily", job => job.Enabled = false);
        await disabled.StartAsync();
        await _replicas.LogsAsync("is disabled");
        await _replicas.AdvanceAsync(Hour);

        await _replicas.StartAsync("@hourly");
        await _replicas.AdvanceAsync(Hour);

        _replicas.Times.ShouldBe(["01 02:00"]);
        _replicas.Elections.CountCandidates("job").ShouldBe(1);
        ProblemsOf(disabled).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_disabled_job_beside_other_work_is_refused()
    {
        IHost host = _replicas.Build("job", "@daily", job => job.Enabled = false, AddOtherWork);

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain("has other work");
    }

    [Fact]
    public async Task Two_schedules_are_logged_at_once_and_are_a_problem_while_they_last()
    {
        IHost[] hosts = [await _replicas.StartAsync("@yearly"), await _replicas.StartAsync("@monthly")];

        await _replicas.LogsAsync("this replica has schedule '@monthly' in UTC, but another one's schedule '@yearly'");
        await _replicas.LogsAsync("' has schedule '@monthly' in UTC, but schedule '@yearly' in UTC applies");
        hosts.SelectMany(ProblemsOf).ShouldBeEmpty();

        await PassUntilAsync("both report it", () => hosts.All(host => ProblemsOf(host).Contains("job_conflict")));
        await hosts[1].StopAsync();
        await PassUntilAsync("the problem ends", () => !ProblemsOf(hosts[0]).Any());
    }

    private static void AddOtherWork(LeaderElectionBuilder election) =>
        election.RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));

    private static IEnumerable<string> ProblemsOf(IHost host) =>
        host.Services.Election("job").Health.GetStatus().Problems.Select(problem => problem.Kind);

    private Task PassUntilAsync(string what, Func<bool> condition) => Eventually.IsTrueAsync(what, () =>
    {
        _replicas.Clock.Advance(TimeSpan.FromSeconds(31));
        return condition();
    });

    private sealed class PlainFence : IFence
    {
        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken) => throw new IOException();
    }
}
