using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Cli.Tests.Run;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Schedules;

[Trait("Category", "All")]
public sealed class ScheduleCommandTests : IDisposable
{
    private readonly ScheduledProcesses _job = new();

    public void Dispose() => _job.Dispose();

    [Fact]
    public async Task It_shows_and_controls_the_job_of_a_host()
    {
        using IHost host = BuildHost(ScheduledProcesses.Rarely, new TimeoutException());
        await host.StartAsync();
        await Eventually.HasAsync("the host has claimed the job", _job.Job.GetStatusAsync);

        CommandOutput pause = await _job.ScheduleAsync("--pause"), request = await _job.ScheduleAsync("--run-now");
        await _job.RunsAsync("the run has failed", runs => runs is [{ Result: RunResult.Failed }]);
        CommandOutput shown = await _job.ScheduleAsync();
        JsonNode resumed = await _job.JsonAsync("--resume");
        CommandOutput reset = await _job.ScheduleAsync("--reset");
        await host.StopAsync();

        pause.Text.ShouldBe("'report' is paused");
        request.Text.ShouldBe("'report' will run when a replica of the set 'shop' has the job and is free");
        shown.Lines.ShouldContain("state     paused; --resume ends the pause");
        shown.Lines[^1].ShouldEndWith("[red]web   failed: TimeoutException (manual)");
        ((bool)resumed["paused"]!).ShouldBeFalse();
        ((string)resumed["nextTicks"]![0]!).ShouldEndWith("-02-28T15:00:00Z");
        ((string?)resumed["runs"]![0]!["result"]).ShouldBe("failed");
        reset.Text.ShouldBe("'report' needs no reset: no tick of the future has started");
    }

    [Fact]
    public async Task It_pauses_a_whole_job_finds_a_tenant_as_written_and_repeats_no_expected_change()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddTenure("shop").WithoutDatabase(election => election.UseLocal(_job.Folder["elections"]))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme:eu"]))
            .AddTenantJob<IServiceProvider>("report", ScheduledProcesses.Rarely, (_, _, _) => Task.CompletedTask);
        using IHost host = builder.Build();
        await host.StartAsync();
        ScheduledJob tenant = host.Services.GetRequiredService<JobSet>().GetJob("report", "acme:eu");
        await Eventually.HasAsync("the job is stored", tenant.GetStatusAsync);

        CommandOutput pause = await _job.ScheduleAsync("--pause"), shown = await RunAsync("report:acme:eu"), list = await RunAsync();
        string version = shown.Lines.Single(line => line.StartsWith("version", StringComparison.Ordinal))[7..].Split(',')[0].Trim();
        CommandOutput first = await RunAsync("report:acme:eu", "--run-now", "--expect", version);
        CommandOutput second = await RunAsync("report:acme:eu", "--run-now", "--expect", version);
        await host.StopAsync();

        pause.Text.ShouldBe("'report' is paused for all tenants");
        shown.Text.ShouldContain("paused with all tenants of 'report'");
        list.Lines[1].ShouldStartWith("report:acme:eu ");
        first.ShouldSucceed();
        second.ExitCode.ShouldBe(2);
        second.ErrorText.ShouldContain("has changed, so nothing was done");

        Task<CommandOutput> RunAsync(params string[] arguments) =>
            TenureCommand.RunAsync(["schedule", .. arguments, "--directory", _job.Folder["elections"]]);
    }

    [Fact]
    public async Task It_shows_dismisses_and_runs_a_range_for_all_tenants()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        bool fails = true;
        builder.Services.AddTenure("shop").WithoutDatabase(election => election.UseLocal(_job.Folder["elections"]))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme", "globex"]))
            .AddTenantJob<IServiceProvider>(
                "report", "0 0 1 1 *", (_, _, _) => fails ? throw new FormatException() : Task.CompletedTask, job => job.Attempts = 1);
        using IHost host = builder.Build();
        await host.StartAsync();
        JobSet jobs = host.Services.GetRequiredService<JobSet>();
        foreach (ScheduledJob tenant in new[] { jobs.GetJob("report", "acme"), jobs.GetJob("report", "globex") })
        {
            await Eventually.HasAsync("the job is stored", tenant.GetStatusAsync);
            for (int year = 2020; year < 2023; year++) await tenant.RunAgainAsync(new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero));
        }

        await ListsAsync(6);
        fails = false;

        CommandOutput shown = await _job.ScheduleAsync(), dismissed = await _job.ScheduleAsync("--dismiss", "--to", "2020-06-01T00:00Z");
        JsonNode left = await _job.JsonAsync();
        CommandOutput backwards = await _job.ScheduleAsync("--run-failed", "--from", "2022-01-01T00:00Z", "--to", "2021-01-01T00:00Z");
        CommandOutput stray = await _job.ScheduleAsync("--pause", "--allow-repeats");
        CommandOutput requested = await _job.ScheduleAsync("--run-failed", "--from", "2022-01-01T00:00Z");
        await ListsAsync(2);
        await host.StopAsync();

        shown.Lines.ShouldContain("2020-01-01T00:00:00Z  2022-01-01T00:00:00Z  6      undone");
        dismissed.Text.ShouldBe("'report' no longer reports its 2 failed ticks of 2 tenants");
        ((int)left["failedTickCount"]!, (string)left["failedRanges"]![0]!["first"]!).ShouldBe((4, "2021-01-01T00:00:00Z"));
        (backwards.ExitCode, stray.ExitCode).ShouldBe((2, 2));
        requested.Text.ShouldBe("'report' will run 2 failed ticks of 2 tenants");

        Task ListsAsync(int count) => Eventually.IsTrueAsync(
            $"{count} ticks are listed", async token => (await jobs.GetJob("report").GetStatusAsync(token))!.FailedTickCount == count);
    }

    [Fact]
    public async Task A_cancel_ends_the_command_and_its_tick_can_run_again()
    {
        const string Script = "echo $$ $TENURE_TICK $TENURE_MANUAL $TENURE_RERUN; [ $TENURE_RERUN = 1 ] || exec sleep 600";
        await using ChildProcess run = _job.Start("a", Schedule.Never, Script, "--attempts", "3");
        await _job.RunNowAsync(run);
        string[] first = run.Output.Lines[0].Split(' ');

        await _job.ScheduleAsync("--cancel");
        await _job.RunsAsync("the run has ended", runs => runs is [{ Result: RunResult.Failed }]);
        CommandOutput wrong = await _job.ScheduleAsync("--run-again", "2020-01-01T00:00+01:00");
        CommandOutput again = await _job.ScheduleAsync("--run-again", first[1]);

        Directory.Exists($"/proc/{first[0]}").ShouldBeFalse();
        first[2..].ShouldBe(["1", "0"]);
        wrong.ExitCode.ShouldBe(2);
        wrong.ErrorText.ShouldContain("2019-12-31T23:00:00Z");
        again.Text.ShouldBe($"'report' will run {first[1]} again now on 'a'");
        (await run.Output.WaitForLinesAsync(2))[1].ShouldEndWith($"{first[1]} 1 1");
    }

    [Fact]
    public async Task A_timeout_kills_a_command_that_ignores_its_termination()
    {
        await using ChildProcess run = _job.Start("a", "@every 1s", "trap '' TERM; echo $$ $TENURE_MANUAL; sleep 600", "--timeout", "1");

        string[] first = (await run.Output.WaitForLinesAsync(2))[0].Split(' ');

        Directory.Exists($"/proc/{first[0]}").ShouldBeFalse();
        first[1].ShouldBe("0");
        (await _job.RunsAsync())[0].Result.ShouldBe(RunResult.Failed);
    }

    [Fact]
    public async Task A_renamed_job_keeps_its_election_and_history_until_it_is_removed()
    {
        using IHost host = BuildHost(Schedule.Never, new IOException("disk\n\e[2Jfull"));
        await host.StartAsync();
        await host.Services.GetRequiredService<ScheduledJob>().RunNowAsync();
        await Eventually.HasAsync(
            "the message is stored", async token => await _job.Job.GetHistoryAsync(token) is [var run] ? run.ErrorMessage : null);

        await _job.ScheduleAsync("--rename", "sales");
        CommandOutput shown = await TenureCommand.RunAsync("schedule", "sales", "--history", "--directory", _job.Folder["elections"]);
        CommandOutput refused = await _job.ScheduleAsync("--remove");
        await host.StopAsync();
        CommandOutput removed = await _job.ScheduleAsync("--remove", "--json");

        shown.Lines.Take(3).ShouldBe(["job       sales", "election  report", "set       shop"]);
        shown.Lines[^1].ShouldEndWith("failed: IOException: disk \uFFFD[2Jfull (manual)");
        refused.ExitCode.ShouldBe(2);
        removed.Text.ShouldBe("""{"job":"sales","removed":true}""");
        (await _job.ScheduleAsync("--remove")).ExitCode.ShouldBe(2);
        (await _job.Job.GetStatusAsync()).ShouldBeNull();
    }

    [Fact]
    public async Task An_unknown_job_is_refused_with_its_place()
    {
        CommandOutput pause = await _job.ScheduleAsync("--pause");

        (pause.ExitCode, pause.Text).ShouldBe((2, ""));
        pause.ErrorLines.ShouldHaveSingleItem().ShouldStartWith($"tenure: there is no job 'report' in {_job.Folder["elections"]}");
    }

    private IHost BuildHost(string schedule, Exception failure)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseLocal(_job.Folder["elections"]).Configure(options => options.CandidateId = "[red]web"))
            .AddJob<IServiceProvider>("report", schedule, (_, _) => throw failure, job => (job.TimeZone, job.Attempts) = ("Asia/Tokyo", 1));
        return builder.Build();
    }
}
