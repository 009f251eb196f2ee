using System.Globalization;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

/// <summary>A guard that stalls, while what it is told waits in its pipe.</summary>
[Trait("Category", "Liveness")]
public sealed class GuardTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>What waited tells of a time that is over, however late it is read; so the next leader's command can start.</summary>
    [Fact]
    public async Task What_a_guard_reads_too_late_extends_nothing()
    {
        await using ChildProcess run = Run("first", "echo $PPID; exec sleep 600");
        (int guard, string pipe) = await GuardAsync(run);
        Signals.Send(guard, Signal.Stop);
        CommandOutput deadline = await Command.RunAsync("head", ["-n", "1", pipe]);
        run.Send(Signal.Stop);
        await ShellAsync($"for i in 1 2 3; do echo {deadline.Text}; done > {pipe}");
        await using ChildProcess next = Run("next", "echo started");
        await next.Errors.WaitForAsync(
            line => line.Contains("waiting for process", StringComparison.Ordinal),
            "the lease is over, and the next one leads");

        Signals.Send(guard, Signal.Continue);

        (await next.WaitForExitAsync()).ShouldBe(0, next.Errors.ToString());
        next.Output.Lines.ShouldBe(["started"]);
    }

    /// <summary>After some minutes the pipe is full, and whoever waited to write to it could not kill the command.</summary>
    [Fact]
    public async Task A_guard_that_reads_nothing_any_more_is_killed_when_the_leadership_is_lost()
    {
        await using ChildProcess run = Run("first", "echo $PPID; echo $$; exec sleep 600");
        (int guard, string pipe) = await GuardAsync(run);
        await run.Output.WaitForLinesAsync(2);
        Signals.Send(guard, Signal.Stop);
        await ShellAsync($"dd if=/dev/zero of={pipe} bs=1 count=100000 oflag=nonblock 2>/dev/null");

        try
        {
            await TenureCommand.RunAsync("resign", "nightly", "--directory", _folder["elections"]);

            (await run.WaitForExitAsync()).ShouldBe(4, run.Errors.ToString());
            run.Errors.ToString().ShouldStartWith("tenure: the leadership of 'nightly' was lost: ");
        }
        finally
        {
            await ShellAsync($"kill -KILL {string.Join(' ', run.Output.Lines)}"); // Where it failed, they live on.
        }
    }

    /// <summary>The guard's process, and the file through which its end of the pipe can be reached.</summary>
    private static async Task<(int Process, string Pipe)> GuardAsync(ChildProcess run)
    {
        int guard = int.Parse((await run.Output.WaitForLinesAsync(1))[0], CultureInfo.InvariantCulture);
        string[] words = (await File.ReadAllTextAsync($"/proc/{guard}/cmdline")).Split('\0');
        return (guard, $"/proc/{guard}/fd/{words[Array.IndexOf(words, "--deadlines") + 1]}");
    }

    private static Task<CommandOutput> ShellAsync(string script) => Command.RunAsync("sh", ["-c", script]);

    private ChildProcess Run(string candidate, string script) => TenureCommand.Start(
        "run", "nightly", "--directory", _folder["elections"], "--lease", "6", "--candidate", candidate, "--", "sh", "-c", script);
}
