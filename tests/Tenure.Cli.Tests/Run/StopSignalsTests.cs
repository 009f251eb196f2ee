using Tenure.Testing;
using static Tenure.Cli.Tests.Run.ScheduledProcesses;

namespace Tenure.Cli.Tests.Run;

/// <summary>Signals to <c>tenure run --schedule</c> in the middle of a run.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class StopSignalsTests : IDisposable
{
    private const string Loop = "while :; do sleep 0.05; done 2>/dev/null";

    private readonly ScheduledProcesses _job = new();

    public void Dispose() => _job.Dispose();

    [Theory]
    [InlineData(Signal.Terminate, 143)]
    [InlineData(Signal.Interrupt, 130)]
    public async Task The_first_signal_lets_the_run_finish_and_starts_no_tick(Signal signal, int exitCode)
    {
        await using ChildProcess run = _job.Start("a", "@every 1s", "echo up; read line; echo done", "--drain-timeout", "600");
        await run.Output.WaitForLinesAsync(1);
        await _job.Job.RunNowAsync();

        run.Send(signal);
        await SaysAsync(run, "tenure: stopping: the present run has 600 s to finish");
        await run.WriteLineAsync("");

        (await run.WaitForExitAsync()).ShouldBe(exitCode, run.Errors.ToString());
        run.Output.Lines.ShouldBe(["up", "done"]);
        (await _job.RunsAsync()).ShouldHaveSingleItem().Result.ShouldBe(RunResult.Succeeded);
        (await _job.JsonAsync())["leader"].ShouldBeNull();
    }

    [Fact]
    public async Task After_the_drain_timeout_the_run_is_terminated_and_then_killed()
    {
        await using ChildProcess run = _job.Start(
            "a", Rarely, $"trap 'echo TERM' TERM; echo up; {Loop}", "--drain-timeout", "1", "--lease", "30");
        await _job.RunNowAsync(run);

        run.Send(Signal.Terminate);

        await ShouldEndInterruptedAsync(run);
    }

    [Fact]
    public async Task The_second_signal_terminates_the_run_and_the_third_one_kills_it()
    {
        // Signals within half a second count as one, so the command responds to each step after that time.
        await using ChildProcess run = _job.Start(
            "a",
            Rarely,
            $"trap 'sleep 0.6; echo TERM' TERM; echo up; read line; sleep 0.6; echo later >&2; {Loop}",
            "--drain-timeout", "600");
        await _job.RunNowAsync(run);

        run.Send(Signal.Terminate);
        await SaysAsync(run, "stopping");
        await run.WriteLineAsync("");
        await SaysAsync(run, "later");
        run.Send(Signal.Terminate);
        await run.Output.WaitForLinesAsync(2);
        run.Send(Signal.Terminate);

        await ShouldEndInterruptedAsync(run);
    }

    private async Task ShouldEndInterruptedAsync(ChildProcess run)
    {
        (await run.WaitForExitAsync()).ShouldBe(143, run.Errors.ToString());
        run.Output.Lines.ShouldBe(["up", "TERM"]);
        run.Errors.Lines[^1].ShouldContain("was interrupted in attempt 1");
        (await _job.RunsAsync()).ShouldHaveSingleItem().Result.ShouldBe(RunResult.Interrupted);
    }
}
