using System.Diagnostics;
using Tenure.Testing;
using static Tenure.Cli.Tests.Run.GroupProcesses;
using static Tenure.Cli.Tests.Run.ScheduledProcesses;

namespace Tenure.Cli.Tests.Run;

/// <summary><c>tenure run --partitions</c> and <c>--at-most</c>, with real processes and signals.</summary>
[Trait("Category", "All")]
public sealed class PartitionRunTests : IDisposable
{
    private const string Wait = $"{Announce}; exec sleep 600";
    private const string Loop = "while :; do sleep 0.05; done 2>/dev/null";

    private readonly GroupProcesses _group = new();

    public void Dispose() => _group.Dispose();

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_join_and_a_kill_move_only_some_commands_and_never_run_a_partition_twice()
    {
        await using ChildProcess a = _group.Start(
            "a", "--partitions 2 --settle-time 0", $"trap 'sleep 0.3; exit' TERM; {Announce}; {Loop}");
        Started[] first = await StartsAsync(a, 2);
        await using ChildProcess b = _group.Start("b", "--partitions 2 --settle-time 0", Wait);
        Started moved = (await StartsAsync(b, 1)).ShouldHaveSingleItem();

        b.Send(Signal.Kill);

        Started back = (await StartsAsync(a, 3))[2];
        back.Partition.ShouldBe(moved.Partition);
        ((long[])[first[0].Token, moved.Token, back.Token]).Distinct().Order().ShouldBe([first[0].Token, moved.Token, back.Token]);
        first.Where(start => start.IsRunning).Select(start => start.Partition).ShouldBe([1 - moved.Partition]);
        a.Errors.Lines.Concat(b.Errors.Lines).ShouldNotContain("overlap");
    }

    [Fact]
    public async Task The_commands_of_a_paused_member_are_gone_before_their_partitions_move()
    {
        await using ChildProcess a = _group.Start("a", "--partitions 2 --settle-time 0 --lease 4", $"trap '' TERM; {Wait}");
        await StartsAsync(a, 2);

        a.Send(Signal.Stop);
        await using ChildProcess b = _group.Start("b", "--partitions 2", Wait);

        await StartsAsync(b, 2);
        (await StartsAsync(a, 2)).ShouldAllBe(start => !start.IsRunning);
        b.Errors.Lines.ShouldNotContain("overlap");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_killed_guard_ends_only_its_own_command_which_restarts_with_a_higher_token()
    {
        await using ChildProcess run = _group.Start("a", "--partitions 3 --settle-time 0", Wait);
        Started[] first = await StartsAsync(run, 3);

        using (var guard = Process.GetProcessById(first[0].Guard)) guard.Kill();

        Started again = (await StartsAsync(run, 4))[3];
        again.Partition.ShouldBe(first[0].Partition);
        again.Token.ShouldBeGreaterThan(first[0].Token);
        first.Select(start => start.IsRunning).ShouldBe([false, true, true]);
        await SaysAsync(run, $"Partition 'orders/{again.Partition}': the work of token {first[0].Token} failed");
        run.Errors.Lines.ShouldContain(line => line.EndsWith(": exit code 137", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task After_a_signal_a_command_may_finish_and_is_killed_after_the_drain_timeout()
    {
        await using ChildProcess run = _group.Start(
            "a", "--partitions 1 --settle-time 0 --drain-timeout 1", "trap '' TERM; echo $TENURE_SCOPE $TENURE_HOLDER; exec sleep 600");
        (await run.Output.WaitForLinesAsync(1)).ShouldBe(["orders/0 a"]);

        run.Send(Signal.Terminate);

        (await run.WaitForExitAsync()).ShouldBe(143, run.Errors.ToString());
        run.Errors.Lines.ShouldContain(line => line.EndsWith("within the drain timeout, and is killed", StringComparison.Ordinal));
        (await _group.Group.GetAsync()).Members.ShouldBeEmpty();
    }

    [Fact]
    public async Task With_at_most_a_further_candidate_waits_for_a_place()
    {
        await using ChildProcess a = _group.Start("a", "--at-most 1", Wait);
        await StartsAsync(a, 1);
        await using ChildProcess b = _group.Start("b", "--at-most 1", Wait);
        await _group.OwnAsync(1, 0);
        b.Output.Lines.ShouldBeEmpty();

        a.Send(Signal.Interrupt);

        (await StartsAsync(b, 1)).ShouldHaveSingleItem().Partition.ShouldBe(0);
        (await a.WaitForExitAsync()).ShouldBe(130);
        b.Errors.Lines.ShouldNotContain("overlap");
    }

    [Fact]
    public async Task A_member_with_another_count_is_refused_in_one_line()
    {
        using var member = await _group.JoinAsync("a", count: 2);

        await using ChildProcess run = _group.Start("b", "--partitions 3", Wait);

        (await run.WaitForExitAsync()).ShouldBe(2);
        run.Errors.Lines.ShouldHaveSingleItem().ShouldContain("it has 2 partitions, but this member is configured for 3");
        await member.StopAsync();
    }

    [Fact]
    public async Task The_examples_of_the_manual_run()
    {
        ManualPage page = new("docs/cli/run.md");
        Dictionary<string, string> environment = new()
        {
            ["PATH"] = TenureCommand.PathWithScriptIn(_group.Folder.FullName),
            ["XDG_STATE_HOME"] = _group.Folder["state"],
        };
        // The member replaces the shell, so that the end of the test kills it.
        string member = page.Blocks("sh", "For each partition").Single()
            .Replace("tenure run", "exec tenure run", StringComparison.Ordinal);
        await using ChildProcess first = Shell(member);
        await Eventually.IsTrueAsync(
            "each partition has written", () => Enumerable.Range(0, 2).All(each => File.Exists(_group.Folder[$"exports/{each}/date"])));
        await using ChildProcess second = Shell(member.Replace("web-1", "web-2", StringComparison.Ordinal));
        await SaysAsync(second, "has joined");

        await using ChildProcess control = Shell(page.Blocks("sh", "Show and control a group").Single());

        (await control.WaitForExitAsync()).ShouldBe(0, control.Errors.ToString());
        control.Output.ToString().ShouldContain("'web-1' is drained");
        await Eventually.IsTrueAsync("the new partition has written", () => File.Exists(_group.Folder["exports/2/date"]));

        ChildProcess Shell(string script) => ChildProcess.Start("sh", ["-ec", script], environment, _group.Folder.FullName);
    }
}
