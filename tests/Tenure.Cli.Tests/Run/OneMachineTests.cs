using System.Globalization;
using System.Text;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

/// <summary>On one machine a command starts only when nothing of the command before it lives.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class OneMachineTests : IDisposable
{
    /// <summary>Five processes, of which some refuse to end when they are asked, and two have left the group.</summary>
    private const string Stubborn = "trap '' TERM; (sleep 600; :) & setsid sh -c 'sleep 600; :' & echo up; wait";

    private const int Processes = 5;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Nothing_of_a_killed_ones_command_lives_when_the_next_starts_ten_times_over()
    {
        string former = NewName();
        ChildProcess leader = Run(former, Stubborn);
        try
        {
            for (int round = 1; round <= 10; round++)
            {
                await AllRunAsync(leader, former);
                string candidate = NewName();
                // The first thing that the next one does is to look for the former.
                ChildProcess next = Run(
                    candidate,
                    $"echo alive: $(grep -lzx TENURE_HOLDER={former} /proc/[0-9]*/environ 2>/dev/null); {Stubborn}");
                await using (leader)
                {
                    if (round % 3 == 0) await KillWithSlowGuardAsync(leader, former, next);
                    else leader.Send(Signal.Kill);
                    string seen = await next.Output.WaitForAsync(
                        line => line.StartsWith("alive:", StringComparison.Ordinal), "the next one looks");
                    seen.ShouldBe("alive:", $"round {round}");
                }

                (leader, former) = (next, candidate);
            }
        }
        finally
        {
            await leader.DisposeAsync();
        }

        await Eventually.IsTrueAsync("nothing is left", () => Of(former).Count == 0);
    }

    [Fact]
    public async Task A_command_that_has_lost_its_guard_too_is_named_and_the_leadership_given_back()
    {
        string former = NewName();
        await using ChildProcess leader = Run(former, Stubborn);
        await AllRunAsync(leader, former);
        try
        {
            SignalAll([Guard(former), leader.Id], "KILL");
            await using ChildProcess next = Run("next", "echo started", lease: 6);

            (await next.WaitForExitAsync()).ShouldBe(1, next.Errors.ToString());

            next.Output.Lines.ShouldBeEmpty();
            next.Errors.Lines[0].ShouldMatch(
                @"^tenure: 'nightly': waiting for process [0-9]+ \((sh|sleep)\), which a former leader's command started, to exit$");
            next.Errors.Lines[1].ShouldMatch(
                @"\((sh|sleep)\), which a former leader's command started, has not exited within 6 s, so this candidate resigns$");
        }
        finally
        {
            SignalAll(Of(former), "KILL");
        }

        await using ChildProcess after = Run("after", "echo started");
        (await after.WaitForExitAsync()).ShouldBe(0, after.Errors.ToString());
    }

    [Fact]
    public async Task Where_only_the_guard_is_killed_the_command_ends_before_the_leadership_is_given_back()
    {
        string former = NewName();
        await using ChildProcess leader = Run(former, Stubborn);
        await AllRunAsync(leader, former);

        SignalAll([Guard(former)], "KILL");

        (await leader.WaitForExitAsync()).ShouldBe(137, leader.Errors.ToString());
        Of(former).ShouldBeEmpty();
    }

    [Fact]
    public async Task Who_waits_for_a_former_command_obeys_a_signal()
    {
        string former = NewName();
        await using ChildProcess leader = Run(former, Stubborn);
        await AllRunAsync(leader, former);
        try
        {
            SignalAll([Guard(former), leader.Id], "KILL");
            await using ChildProcess next = Run("next", "echo started");
            await next.Errors.WaitForLinesAsync(1);

            next.Send(Signal.Terminate);

            (await next.WaitForExitAsync()).ShouldBe(143);
            next.Output.Lines.ShouldBeEmpty();
        }
        finally
        {
            SignalAll(Of(former), "KILL");
        }
    }

    [Fact]
    public async Task A_folder_for_state_that_cannot_be_written_to_is_named()
    {
        string file = _folder["file"];
        await File.WriteAllTextAsync(file, "");

        CommandOutput run = await Command.RunAsync(
            TenureCommand.Program,
            [TenureCommand.File, "run", "nightly", "--peers", "a=127.0.0.1:1", "--name", "a", "--data-dir", _folder["a"], "--", "true"],
            environment: new Dictionary<string, string> { ["XDG_STATE_HOME"] = file });

        run.ExitCode.ShouldBe(2, run.ErrorText);
        run.ErrorLines[^1].ShouldStartWith(
            "tenure: cannot create the folder for this machine's locks; set XDG_STATE_HOME to a folder that you can write to: ");
        run.ErrorLines[^1].ShouldContain(file);
    }

    private static async Task AllRunAsync(ChildProcess run, string candidate)
    {
        await run.Output.WaitForAsync(line => line == "up", "the command runs");
        await Eventually.IsTrueAsync("the guard and all of the command run", () => Of(candidate).Count == Processes + 1);
    }

    /// <summary>The guard is stopped when its campaign is killed: the next one, who leads, has to wait until it goes on.</summary>
    private static async Task KillWithSlowGuardAsync(ChildProcess leader, string candidate, ChildProcess next)
    {
        int guard = Guard(candidate);
        SignalAll([guard], "STOP");
        leader.Send(Signal.Kill);
        await next.Errors.WaitForAsync(line => line.Contains("waiting for process", StringComparison.Ordinal), "the next one waits");
        next.Output.Lines.ShouldBeEmpty();
        SignalAll([guard], "CONT");
    }

    private ChildProcess Run(string candidate, string script, int lease = 20) => TenureCommand.Start(
        "run", "nightly", "--directory", _folder["elections"], "--lease", $"{lease}", "--candidate", candidate, "--", "sh", "-c", script);

    /// <summary>No other process of the machine has it in its environment.</summary>
    private static string NewName() => $"{Guid.NewGuid():N}";

    private static void SignalAll(IEnumerable<int> processes, string signal) =>
        Command.RunAsync("kill", [$"-{signal}", .. processes.Select(process => $"{process}")]).GetAwaiter().GetResult();

    private static int Guard(string candidate) =>
        Of(candidate).Single(process => Read(process, "cmdline").Contains("\0guard\0", StringComparison.Ordinal));

    /// <summary>The processes of one candidate's command, and its guard: they have its name in their environment.</summary>
    private static List<int> Of(string candidate) => [.. Directory.EnumerateDirectories("/proc")
        .Select(
            path => int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out int process) ? process : 0)
        .Where(process => process != 0 && Read(process, "environ").Split('\0').Contains($"TENURE_HOLDER={candidate}"))];

    private static string Read(int process, string file)
    {
        try
        {
            return Encoding.UTF8.GetString(File.ReadAllBytes($"/proc/{process}/{file}"));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
