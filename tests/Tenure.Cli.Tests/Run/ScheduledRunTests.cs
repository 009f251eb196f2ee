using System.Globalization;
using Tenure.Testing;
using static Tenure.Cli.Tests.Run.ScheduledProcesses;

namespace Tenure.Cli.Tests.Run;

/// <summary><c>tenure run --schedule</c> with failing commands, and with candidates that fail in the middle of a run.</summary>
[Trait("Category", "All")]
public sealed class ScheduledRunTests : IDisposable
{
    private readonly ScheduledProcesses _job = new();

    public void Dispose() => _job.Dispose();

    [Fact]
    public async Task A_failed_run_is_one_line_and_is_retried_under_the_same_tick()
    {
        string ledger = _job.Folder["ledger.jsonl"];
        await using ChildProcess run = _job.Start(
            "a",
            Rarely,
            "echo $TENURE_TICK $TENURE_ATTEMPT $TENURE_SCOPE $TENURE_HOLDER $TENURE_TOKEN; [ $TENURE_ATTEMPT = 2 ] || exit 3",
            "--attempts", "2", "--retry-delay", "0", "--ledger", ledger);
        await _job.RunNowAsync(run);
        JobRun[] runs = await _job.RunsAsync("the second attempt succeeds", runs => runs is [_, { Result: RunResult.Succeeded }]);
        run.Send(Signal.Terminate);

        (await run.WaitForExitAsync()).ShouldBe(143);
        string tick = runs[0].Tick.Id["report/".Length..];
        run.Output.Lines.ShouldBe([$"{tick} 1 report a 1", $"{tick} 2 report a 1"]);
        run.Errors.Lines.Skip(1).ShouldHaveSingleItem()
            .ShouldStartWith($"tenure: Job 'report': tick {tick} failed in attempt 1 with exit code 3, and will be retried");
        (runs[0].Result, runs[0].Error).ShouldBe((RunResult.Failed, "exit code 3"));
        WrittenLedger.Names(ledger).Where(name => name.StartsWith("Run", StringComparison.Ordinal))
            .ShouldBe(["RunStarted", "RunFailed", "RunStarted", "RunSucceeded"]);
    }

    [Fact]
    public async Task Nothing_of_a_run_is_left_when_the_next_one_starts()
    {
        await using ChildProcess run = _job.Start(
            "a", "@every 1s", "[ -e left ] && [ -e /proc/$(cat left) ] && echo alive; setsid sleep 600 & echo $! >left; echo ran");

        (await run.Output.WaitForLinesAsync(3)).Take(3).ShouldBe(["ran", "ran", "ran"]);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task After_a_kill_and_a_pause_in_the_middle_of_runs_each_tick_has_started_once()
    {
        // The file `hang` makes the next run last for ever.
        const string Script = "echo $TENURE_TICK >>ticks; if rm hang 2>/dev/null; then echo $$; exec sleep 600; fi";
        await using ChildProcess a = Start("a"), b = Start("b"), c = Start("c");
        List<ChildProcess> all = [a, b, c];
        List<DateTimeOffset> hit = [];

        ChildProcess killed = await FailAsync(Signal.Kill);
        all.Remove(killed);
        ChildProcess paused = await FailAsync(Signal.Stop);
        paused.Send(Signal.Continue);
        await SaysAsync(paused, "campaigning again");
        all.Single(run => run != paused).Send(Signal.Terminate);
        await Eventually.IsTrueAsync(
            "the one that was paused runs the job again",
            () => paused.Errors.Lines.Count(line => line.Contains("candidate runs", StringComparison.Ordinal)) > 1);

        DateTimeOffset[] ticks = Ticks();
        ticks.ShouldBeUnique();
        ticks.ShouldBeInOrder();
        (await _job.Job.GetStatusAsync())!.SkippedTicks.ShouldBe(0);
        hit.ShouldAllBe(tick => ticks.Contains(tick.AddSeconds(1)));

        ChildProcess Start(string name) => _job.Start(name, "* * * * * *", Script, "--lease", "4", "--missed", "all");

        DateTimeOffset[] Ticks() =>
            [.. File.ReadAllLines(_job.Folder["ticks"]).Select(line => DateTimeOffset.Parse(line, CultureInfo.InvariantCulture))];

        async Task<ChildProcess> FailAsync(Signal signal)
        {
            await File.WriteAllTextAsync(_job.Folder["hang"], "");
            ChildProcess leader = await Eventually.HasAsync(
                "a run hangs", _ => Task.FromResult(all.Find(run => run.Output.Lines.Count > 0)));
            DateTimeOffset tick = Ticks()[^1];
            leader.Send(signal);
            await _job.RunsAsync(
                "the run is reported as interrupted, and the job continues",
                runs => runs.Any(run => run.Tick.Time == tick && run.Result == RunResult.Interrupted)
                    && runs.Any(run => run.Tick.Time > tick && run.Result == RunResult.Succeeded));
            Directory.Exists($"/proc/{leader.Output.Lines[0]}").ShouldBeFalse("the hanging command has been ended");
            hit.Add(tick);
            return leader;
        }
    }

    [Fact]
    public async Task A_run_that_loses_its_leadership_is_interrupted_and_repeated_in_the_next_one()
    {
        await using ChildProcess run = _job.Start(
            "a", Rarely, "trap 'exit 0' TERM; echo $TENURE_ATTEMPT; while [ $TENURE_ATTEMPT = 1 ]; do sleep 0.05; done", "--attempts", "2");
        await _job.RunNowAsync(run);

        await TenureCommand.RunAsync("resign", "report", "--directory", _job.Folder["elections"]);

        JobRun[] runs = await _job.RunsAsync("the tick is repeated", runs => runs is [_, { Result: RunResult.Succeeded }]);
        runs[0].Result.ShouldBe(RunResult.Interrupted);
        runs[1].Tick.Id.ShouldBe(runs[0].Tick.Id);
        await SaysAsync(run, "tenure: the leadership of 'report' was lost: ");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_guard_that_was_killed_between_two_runs_is_replaced()
    {
        await using ChildProcess run = _job.Start("a", Rarely, "echo ran");
        await SaysAsync(run, "next tick");
        string guard = (await Command.RunAsync("pgrep", ["-P", $"{run.Id}"])).Text;

        Signals.Send(int.Parse(guard, CultureInfo.InvariantCulture), Signal.Kill);
        await Eventually.IsTrueAsync("the guard is gone", () => !Directory.Exists($"/proc/{guard}"));

        await _job.RunNowAsync(run);
    }

    [Fact]
    public async Task A_signal_to_a_guard_between_two_runs_does_not_end_the_next_run()
    {
        await using ChildProcess run = _job.Start("a", Rarely, "echo ran");
        await SaysAsync(run, "next tick");
        string guard = (await Command.RunAsync("pgrep", ["-P", $"{run.Id}"])).Text;

        Signals.Send(int.Parse(guard, CultureInfo.InvariantCulture), Signal.Terminate);
        await Eventually.IsTrueAsync(
            "the guard has taken the signal", () => File.ReadLines($"/proc/{guard}/status").Contains("ShdPnd:\t0000000000000000"));

        await _job.RunNowAsync(run);
    }

    [Theory]
    [InlineData("cat")]
    [InlineData("setsid cat")]
    public async Task A_reader_of_the_output_that_the_shell_has_left_as_a_child_survives_the_runs(string reader)
    {
        await using ChildProcess run = ChildProcess.Start("bash",
        [
            "-c", $"exec > >(exec {reader}); exec \"$@\"", "bash", TenureCommand.Program, TenureCommand.File,
            "run", "report", "--directory", _job.Folder["elections"], "--schedule", "@every 1s", "--", "echo", "ran",
        ]);

        await run.Output.WaitForLinesAsync(3);
    }

    [Fact]
    public async Task A_machine_on_which_a_former_command_still_runs_leaves_the_job_to_others()
    {
        await using ChildProcess run = _job.Start("a", Rarely, "echo ran", "--lease", "4");
        await SaysAsync(run, "next tick");
        // A stand-in for a command whose guard and candidate were both killed.
        await using ChildProcess former = ChildProcess.Start(
            "flock", ["--no-fork", _job.Folder["elections/report.election/command.lock"], "sh", "-c", "echo locked; read line"]);
        await former.Output.WaitForLinesAsync(1);

        await _job.Job.RunNowAsync();

        (await run.WaitForExitAsync()).ShouldBe(1, run.Errors.ToString());
        run.Errors.Lines[^1].ShouldBe("tenure: 'report': this machine cannot run the job, so this candidate exits");
        (await _job.RunsAsync()).ShouldHaveSingleItem().Result.ShouldBe(RunResult.Interrupted);
    }

    [Theory]
    [InlineData("no-such-program", "is not in PATH")]
    [InlineData("date > today", "is not in PATH; no shell is started, so put sh -c before a quoted command line")]
    [InlineData("/etc/passwd", "is not an executable file")]
    public async Task A_command_that_cannot_start_is_refused_before_the_campaign(string program, string problem)
    {
        CommandOutput run =
            await TenureCommand.RunAsync("run", "report", "--directory", _job.Folder["new"], "--schedule", Rarely, "--", program);

        (run.ExitCode, run.ErrorText).ShouldBe((2, $"tenure: the command '{program}' {problem}"));
        Directory.Exists(_job.Folder["new"]).ShouldBeFalse();
    }
}
