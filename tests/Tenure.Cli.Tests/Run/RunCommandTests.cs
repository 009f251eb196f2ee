using System.Globalization;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

[Trait("Category", "All")]
public sealed class RunCommandTests : IAsyncLifetime, IDisposable
{
    /// <summary>In seconds: so long that no busy machine ends it.</summary>
    private const string Lease = "15";

    private readonly TempFolder _folder = new();
    private TenureCluster _cluster = null!;

    public async Task InitializeAsync() => _cluster = await TenureCluster.StartAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_commands_exit_code_and_output_pass_through_and_it_knows_its_token()
    {
        await using ChildProcess run =
            Run("echo $TENURE_SCOPE/$TENURE_HOLDER/$TENURE_TOKEN; test $TENURE_DEADLINE -gt 0 || exit 9; exit 7");

        (await run.WaitForExitAsync()).ShouldBe(7, run.Errors.ToString());

        run.Output.Lines.ShouldHaveSingleItem().ShouldMatch("^nightly/me/[0-9]+$");
    }

    [Fact]
    public async Task The_next_candidate_runs_only_when_the_first_ones_command_has_ended()
    {
        await using ChildProcess first = Run("echo first; read line < go; echo end >> order", Fifo("go"));
        await first.Output.WaitForLinesAsync(1);
        await using ChildProcess second = Run("echo begin >> order");

        await File.WriteAllTextAsync(_folder["go"], "go\n");

        (await first.WaitForExitAsync()).ShouldBe(0, first.Errors.ToString());
        (await second.WaitForExitAsync()).ShouldBe(0, second.Errors.ToString());
        (await File.ReadAllLinesAsync(_folder["order"])).ShouldBe(["end", "begin"]);
    }

    [Fact]
    public async Task Sigterm_is_the_commands_to_obey()
    {
        await using ChildProcess run = Run("trap 'echo asked; exit 5' TERM; echo up; while :; do sleep 0.05; done");
        await run.Output.WaitForLinesAsync(1);

        run.Send(Signal.Terminate);

        (await run.WaitForExitAsync()).ShouldBe(5, run.Errors.ToString());
        run.Output.Lines.ShouldBe(["up", "asked"]);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_leadership_that_is_taken_away_ends_the_whole_group_with_exit_4()
    {
        await using ChildProcess run = Run("trap '' TERM; (trap '' TERM; sleep 600) & echo $$ $!; wait");
        int[] group = Pids((await run.Output.WaitForLinesAsync(1))[0]);

        CommandOutput resign = await TenureCommand.RunAsync("resign", "nightly", "--endpoints", _cluster.Endpoints);

        resign.Text.ShouldStartWith("'me' no longer leads 'nightly'");
        (await run.WaitForExitAsync()).ShouldBe(4);
        // The missing key may be seen before a renewal tells of the missing lease.
        run.Errors.ToString()
            .ShouldMatch(@"^tenure: the leadership of 'nightly' was lost: its (lease no longer exists|entry was removed)$");
        await AllGoneAsync(group);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_guard_that_is_paused_keeps_no_command_alive_after_the_loss()
    {
        await using ChildProcess run = Run("echo $$ $PPID; sleep 600");
        int[] group = Pids((await run.Output.WaitForLinesAsync(1))[0]);
        Signals.Send(group[1], Signal.Stop);

        await TenureCommand.RunAsync("resign", "nightly", "--endpoints", _cluster.Endpoints);

        (await run.WaitForExitAsync()).ShouldBe(4);
        await AllGoneAsync(group);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Killing_run_itself_leaves_nothing_behind()
    {
        await using ChildProcess run = Run("sleep 600 & echo $$ $!; wait");
        int[] group = Pids((await run.Output.WaitForLinesAsync(1))[0]);

        run.Send(Signal.Kill);

        await AllGoneAsync(group);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Stopping_run_itself_ends_the_command_before_the_lease_can_pass_on()
    {
        await using ChildProcess run = Run("sleep 600 & echo $$ $!; wait");
        int[] group = Pids((await run.Output.WaitForLinesAsync(1))[0]);

        run.Send(Signal.Stop);

        await AllGoneAsync(group);
        run.Send(Signal.Continue);
        (await run.WaitForExitAsync()).ShouldBe(4);
    }

    [Fact]
    public async Task A_second_signal_is_for_the_command_as_well()
    {
        await using ChildProcess run = Run(
            "n=0; trap 'n=$((n+1)); echo asked $n; [ $n -lt 2 ] || exit 7' TERM; echo ready; while :; do sleep 0.1; done");
        await run.Output.WaitForLinesAsync(1);

        run.Send(Signal.Terminate);
        await run.Output.WaitForLinesAsync(2);
        run.Send(Signal.Terminate);

        (await run.WaitForExitAsync()).ShouldBe(7, run.Errors.ToString());
        run.Output.Lines.ShouldBe(["ready", "asked 1", "asked 2"]);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_command_that_ignores_two_signals_is_killed_by_the_third()
    {
        await using ChildProcess run = Run("trap '' TERM; (trap '' TERM; sleep 600) & echo $$ $!; while :; do sleep 0.1; done");
        int[] group = Pids((await run.Output.WaitForLinesAsync(1))[0]);

        // Signals that come at once are one request, so it takes more than three of them.
        await Eventually.IsTrueAsync("it is killed", () =>
        {
            run.Send(Signal.Terminate);
            return run.HasExited;
        });

        // One signal more, while it resigns, ends the run itself.
        (await run.WaitForExitAsync()).ShouldBeOneOf(137, 143);
        run.Errors.ToString().ShouldBe("tenure: the command has not exited; a third Ctrl-C or SIGTERM kills it");
        await AllGoneAsync(group);
    }

    [Fact]
    public async Task What_the_command_leaves_in_the_background_ends_before_the_next_leads()
    {
        await using ChildProcess run = Run("sleep 600 >/dev/null 2>&1 & echo $!; exit 0");

        (await run.WaitForExitAsync()).ShouldBe(0, run.Errors.ToString());

        await AllGoneAsync(Pids(run.Output.Lines[0]));
    }

    [Fact]
    public async Task A_program_that_does_not_exist_is_named()
    {
        await using ChildProcess run = TenureCommand.Start("run", "nightly", "--endpoints", _cluster.Endpoints, "--", "no-such-program");

        (await run.WaitForExitAsync()).ShouldBe(127);
        run.Errors.ToString().ShouldBe("tenure: 'no-such-program' is not in PATH");
    }

    [Fact]
    public async Task Without_endpoints_it_runs_among_the_processes_of_this_machine()
    {
        await using ChildProcess first = RunLocally("echo $TENURE_TOKEN; read line");
        await first.Output.WaitForLinesAsync(1);
        await using ChildProcess second = RunLocally("echo $TENURE_TOKEN");
        CommandOutput leader = await TenureCommand.RunAsync("leader", "nightly", "--directory", _folder["elections"]);

        await first.WriteToEndAsync("");

        (await second.WaitForExitAsync()).ShouldBe(0, second.Errors.ToString());
        leader.Text.ShouldEndWith("leads 'nightly' with token 1");
        first.Output.Lines.ShouldBe(["1"]);
        second.Output.Lines.ShouldBe(["2"]);
    }

    [Fact]
    public async Task What_cannot_be_helped_by_trying_again_is_said_once()
    {
        await File.WriteAllTextAsync(_folder["file"], "");

        CommandOutput run = await TenureCommand.RunAsync("run", "nightly", "--directory", _folder["file/below"], "--", "true");

        run.ExitCode.ShouldBe(1);
        run.ErrorLines.ShouldHaveSingleItem().ShouldContain(_folder["file/below"]);
    }

    [Fact]
    public async Task A_service_that_does_not_respond_is_a_failure_and_no_reason_to_skip()
    {
        using PortLease nobody = PortLease.Take();

        CommandOutput run = await TenureCommand.RunAsync(
            "run",
            "nightly",
            "--endpoints",
            $"127.0.0.1:{nobody.Number}",
            "--no-wait",
            "--conflict-exit-code",
            "0",
            "--lease",
            "2",
            "--",
            "echo",
            "ran");

        (run.ExitCode, run.Text).ShouldBe((1, ""));
        run.ErrorText.ShouldContain($"{nobody.Number}");
    }

    [Fact]
    public async Task Members_of_an_embedded_cluster_cannot_skip_the_command()
    {
        CommandOutput run = await TenureCommand.RunAsync(
            "run",
            "nightly",
            "--peers",
            "a=127.0.0.1:1,b=127.0.0.1:2,c=127.0.0.1:3",
            "--name",
            "a",
            "--data-dir",
            _folder["a"],
            "--no-wait",
            "--",
            "true");

        run.ErrorText.ShouldBe(
            "tenure: --no-wait does not work with --backend embedded: the candidates are the cluster, and a candidate "
            + "that skips the command would leave it");
        run.ExitCode.ShouldBe(2);
    }

    [Fact]
    public async Task A_standbys_command_is_asked_to_end_when_a_preferred_candidate_comes()
    {
        await using ChildProcess standby =
            RunLocally("trap 'echo asked; exit 5' TERM; echo up; while :; do sleep 0.05; done", "--preference", "standby");
        await standby.Output.WaitForLinesAsync(1);

        await using ChildProcess preferred = RunLocally("echo $TENURE_TOKEN", "--preference", "preferred");

        (await preferred.WaitForExitAsync()).ShouldBe(0, preferred.Errors.ToString());
        preferred.Output.Lines.ShouldBe(["2"]);
        (await standby.WaitForExitAsync()).ShouldBe(4);
        standby.Output.Lines.ShouldBe(["up", "asked"]);
        standby.Errors.ToString().ShouldEndWith("tenure: the leadership of 'nightly' was lost: it handed over to a preferred candidate");
    }

    private ChildProcess RunLocally(string script, params string[] options) =>
        TenureCommand.Start(
            ["run", "nightly", "--directory", _folder["elections"], "--lease", Lease, .. options, "--", "sh", "-c", script]);

    private ChildProcess Run(string script, string? prepare = null) => ChildProcess.Start(
        TenureCommand.Program,
        [
            TenureCommand.File, "run", "nightly", "--endpoints", _cluster.Endpoints, "--lease", Lease, "--candidate", "me",
            "--", "sh", "-c", prepare is null ? script : $"{prepare}; {script}",
        ],
        workingDirectory: _folder.FullName);

    private static string Fifo(string name) => $"mkfifo {name}";

    private static int[] Pids(string line) => [.. line.Split(' ').Select(pid => int.Parse(pid, CultureInfo.InvariantCulture))];

    /// <summary>A process that waits for its parent to notice its end runs no more.</summary>
    private static Task AllGoneAsync(int[] processes) => Eventually.IsTrueAsync(
        "the whole group is gone",
        () => processes.All(process => !File.Exists($"/proc/{process}/stat") || State(process) == 'Z'));

    private static char State(int process)
    {
        try
        {
            string stat = File.ReadAllText($"/proc/{process}/stat");
            return stat[stat.LastIndexOf(')') + 2];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return 'Z';
        }
    }
}
