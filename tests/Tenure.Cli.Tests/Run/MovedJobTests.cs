using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

/// <summary>A job set beside a release, which has the job as an election of its own.</summary>
[Trait("Category", "All")]
public sealed class MovedJobTests : IDisposable
{
    private const string Expression = "@every 1s";

    private readonly ScheduledProcesses _job = new();
    private readonly ConcurrentQueue<DateTimeOffset> _ticksOfSet = [];

    public void Dispose() => _job.Dispose();

    [SkippableFact]
    public async Task A_job_moves_into_a_set_and_back_and_no_tick_starts_twice()
    {
        await using ChildProcess old = StartReleased();
        await old.Output.WaitForLinesAsync(1);
        using IHost set = BuildSet();
        await set.StartAsync();
        await old.Output.WaitForLinesAsync(2);
        old.Send(Signal.Terminate);
        await old.WaitForExitAsync();
        await Eventually.IsTrueAsync("the set runs the job", _ => Task.FromResult(!_ticksOfSet.IsEmpty));
        (await _job.Job.GetStatusAsync())!.Runs.ShouldContain(run => _ticksOfSet.Contains(run.Tick.Time));
        await using ChildProcess back = StartReleased();
        await set.StopAsync();
        await back.Output.WaitForLinesAsync(1);

        DateTimeOffset[] ticks = [.. TicksOf(old), .. _ticksOfSet, .. TicksOf(back)];
        ticks.ShouldBeUnique();
    }

    private static IEnumerable<DateTimeOffset> TicksOf(ChildProcess run) =>
        run.Output.Lines.Select(line => DateTimeOffset.Parse(line, CultureInfo.InvariantCulture));

    private IHost BuildSet()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddTenure("shop").WithoutDatabase(election => election.UseLocal(_job.Folder["elections"]))
            .AddJob<IServiceProvider>("report", Expression, (_, tick, _) =>
            {
                _ticksOfSet.Enqueue(tick.Time);
                return Task.CompletedTask;
            });
        return builder.Build();
    }

    private ChildProcess StartReleased() => ChildProcess.Start(
        "dotnet",
        [
            Released.Previous.Command, "run", "report", "--directory", _job.Folder["elections"],
            "--schedule", Expression, "--", "sh", "-c", "echo $TENURE_TICK",
        ]);
}
