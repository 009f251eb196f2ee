using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Cli.Tests.Run;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Schedules;

public sealed class ScheduleCommandTests : IDisposable
{
    private readonly ScheduledProcesses _job = new();

    public void Dispose() => _job.Dispose();

    [Fact]
    public async Task It_shows_and_controls_the_job_of_a_host()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddLeaderElection("report", options => options.CandidateId = "[red]web")
            .UseLocal(_job.Folder["elections"])
            .RunOnSchedule(ScheduledProcesses.Rarely, (_, _, _, _) => throw new TimeoutException(), job => job.TimeZone = "Asia/Tokyo");
        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.HasAsync("the host has claimed the job", _job.Job.GetStatusAsync);

        CommandOutput pause = await _job.ScheduleAsync("--pause"), request = await _job.ScheduleAsync("--run-now");
        await _job.RunsAsync("the run has failed", runs => runs is [{ Result: RunResult.Failed }]);
        CommandOutput shown = await _job.ScheduleAsync();
        JsonNode resumed = await _job.JsonAsync("--resume");
        CommandOutput reset = await _job.ScheduleAsync("--reset");
        await host.StopAsync();

        (pause.Text, request.Text).ShouldBe(("'report' is paused", "'report' will run now on '[red]web'"));
        shown.Lines.ShouldContain("state     paused; --resume ends the pause");
        shown.Lines[^1].ShouldEndWith("[red]web   failed: TimeoutException (manual)");
        ((bool)resumed["paused"]!).ShouldBeFalse();
        ((string)resumed["nextTicks"]![0]!).ShouldEndWith("-02-28T15:00:00Z");
        ((string?)resumed["runs"]![0]!["result"]).ShouldBe("failed");
        reset.Text.ShouldBe("'report' needs no reset: no tick of the future has started");
    }

    [Fact]
    public async Task An_unknown_job_is_refused_with_its_place()
    {
        CommandOutput pause = await _job.ScheduleAsync("--pause");

        (pause.ExitCode, pause.Text).ShouldBe((2, ""));
        pause.ErrorLines.ShouldHaveSingleItem().ShouldStartWith($"tenure: there is no job 'report' in {_job.Folder["elections"]}");
    }
}
