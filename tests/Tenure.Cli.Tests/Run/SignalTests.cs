using System.Globalization;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

/// <summary>What the command under <c>tenure run</c> learns of signals, and what others see of their effect.</summary>
[Trait("Category", "Liveness")]
public sealed class SignalTests : IDisposable
{
    /// <summary>Says what it hears, and goes on until it is asked to end.</summary>
    private const string Listener =
        """for s in HUP INT QUIT USR1 USR2 WINCH; do trap "echo $0 $s" $s; done; trap "echo $0 TERM; exit" TERM; echo $0 up; while :; do sleep 0.05; done""";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_signal_that_may_mean_stop_reaches_the_command_and_its_own_children()
    {
        await using ChildProcess run = Run(
            "sh",
            "-c",
            "trap : HUP INT QUIT USR1 USR2 TERM WINCH; sh -c \"$0\" a >&2 | sh -c \"$0\" b >&2; exit 7",
            Listener);
        await BothSayAsync(run, "up");

        foreach ((int number, string name) in new[]
        {
            (1, "HUP"), (2, "INT"), (3, "QUIT"), (10, "USR1"), (12, "USR2"), (28, "WINCH"), (15, "TERM"),
        })
        {
            run.Send((Signal)number);
            await BothSayAsync(run, name);
        }

        (await run.WaitForExitAsync()).ShouldBe(7, run.Errors.ToString());
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_service_manager_that_signals_every_process_is_counted_once()
    {
        await using ChildProcess run = Run(
            "sh",
            "-c",
            "trap 'echo asked' TERM; trap 'echo end; exit 0' USR1; echo $$ $PPID; while :; do sleep 0.05; done");
        string processes = (await run.Output.WaitForLinesAsync(1))[0];
        File.Copy("/bin/sh", _folder["systemd"]); // A stand-in of that name, which lives on as systemd does.
        await using ChildProcess manager = ChildProcess.Start(_folder["systemd"], ["-c", $"kill -TERM {run.Id} {processes}; read line"]);

        await run.Output.WaitForLinesAsync(2);
        run.Send((Signal)10); // It goes the same way, and behind.

        (await run.WaitForExitAsync()).ShouldBe(0, run.Errors.ToString());
        run.Output.Lines.ShouldBe([processes, "asked", "end"]);
    }

    [Theory]
    [InlineData("exec sleep 600", "TERM", 143, "Terminated")]
    [InlineData("exec sleep 600", "QUIT", 131, "Quit")]
    [InlineData("trap 'exit 5' TERM; while :; do sleep 0.05; done", "TERM", 5, "")]
    [Trait("Category", "All")]
    public async Task Who_is_ended_by_a_signal_is_seen_to_be(string command, string signal, int exitCode, string seen)
    {
        // A shell tells the two apart: it names a signal that ended its child, and nothing where the child exited with the same code.
        string tenure = $"{TenureCommand.Program} {TenureCommand.File} run nightly --directory {_folder["elections"]}";
        await using ChildProcess shell =
            ChildProcess.Start("sh", ["-c", $"{tenure} -- sh -c \"exec 2>/dev/null; echo up; {command}\"; exit $?"]);
        await shell.Output.WaitForLinesAsync(1);
        int run = int.Parse((await Command.RunAsync("pgrep", ["-P", $"{shell.Id}"])).Text, CultureInfo.InvariantCulture);

        await Command.RunAsync("kill", [$"-{signal}", $"{run}"]);

        (await shell.WaitForExitAsync()).ShouldBe(exitCode);
        shell.Errors.ToString().Trim().ShouldBe(seen);
    }

    /// <summary>In a container the system spares the first process, so there is only the exit code.</summary>
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_first_process_of_a_container_exits_with_the_signals_number()
    {
        string[] container = ["--pid", "--fork", "--mount-proc", "--kill-child"];
        Skip.If((await Command.RunAsync("unshare", [.. container, "true"])).ExitCode != 0, "no process numbers of one's own here");
        await using ChildProcess shell = ChildProcess.Start("unshare",
            [
                .. container,
                TenureCommand.Program,
                TenureCommand.File,
                "run",
                "nightly",
                "--directory",
                _folder["elections"],
                "--",
                "sh",
                "-c",
                "echo up; exec sleep 600",
            ]);
        await shell.Output.WaitForLinesAsync(1);
        string run = (await Command.RunAsync("pgrep", ["-P", $"{shell.Id}"])).Text;

        await Command.RunAsync("kill", ["-USR1", run]);

        (await shell.WaitForExitAsync()).ShouldBe(138, shell.Errors.ToString());
    }

    /// <summary>Those that come late find the leadership being given back. Each of them would leave it to run out.</summary>
    [Fact]
    [Trait("Category", "All")]
    public async Task A_burst_of_signals_does_not_keep_the_leadership_from_being_given_back()
    {
        await using ChildProcess run = Run("sh", "-c", "trap 'exit 5' TERM; echo up; while :; do sleep 0.01; done");
        await run.Output.WaitForLinesAsync(1);

        // So many and no more: without an end they would take a core from the process that is to answer them.
        for (int sent = 0; sent < 200 && !run.HasExited; sent++) run.Send(Signal.Terminate);

        (await run.WaitForExitAsync()).ShouldBe(5, run.Errors.ToString());
    }

    private static async Task BothSayAsync(ChildProcess run, string word)
    {
        await run.Errors.WaitForAsync(line => line == $"a {word}", $"the first child says {word}");
        await run.Errors.WaitForAsync(line => line == $"b {word}", $"the second child says {word}");
    }

    private ChildProcess Run(params string[] command) =>
        TenureCommand.Start(["run", "nightly", "--directory", _folder["elections"], "--lease", "15", "--", .. command]);
}
