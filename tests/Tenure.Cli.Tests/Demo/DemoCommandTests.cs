using System.Text.Json.Nodes;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Demo;

[Trait("Category", "All")]
public sealed class DemoCommandTests
{
    [Fact]
    public async Task A_scene_in_json_ends_with_the_verdict()
    {
        CommandOutput demo = await RunAsync("--scene", "handover", "--json");

        JsonNode[] events = [.. demo.Lines.Select(line => JsonNode.Parse(line)!)];
        demo.ExitCode.ShouldBe(0, demo.Text);
        events.ShouldAllBe(happened => happened["event"] != null && happened["at"] != null);
        events.Where(happened => Name(happened) == "scene").Select(scene => (string?)scene["scene"]).ShouldBe(["handover"]);
        events.Count(happened => Name(happened) == "leading").ShouldBeGreaterThan(0);
        events.Select(happened => (double)happened["at"]!).ShouldBeInOrder();
        events.Where(happened => Name(happened) == "check").ShouldAllBe(check => (bool)check["held"]!);
        Name(events[^1]).ShouldBe("verdict");
        ((string?)events[^1]["verdict"]).ShouldBe("pass");
    }

    [Fact]
    [Trait("Category", "Long")] // GuideTests runs this scene too.
    public async Task A_paused_leader_is_refused()
    {
        CommandOutput demo = await RunAsync("--scene", "pause");

        demo.ExitCode.ShouldBe(0, demo.Text);
        demo.Lines.ShouldContain(line => line.EndsWith("is accepted", StringComparison.Ordinal));
        demo.Lines.ShouldContain(line => line.EndsWith(": it was paused", StringComparison.Ordinal));
        demo.Lines.ShouldContain(line => line.Contains("is REFUSED: record", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_paused_owner_of_a_partition_is_refused_and_a_pipe_gets_plain_lines()
    {
        CommandOutput demo = await RunAsync("--scene", "group");

        demo.ExitCode.ShouldBe(0, demo.Text);
        demo.Text.ShouldMatch("m2 is REFUSED: record [0-9]+ of partition [0-5] ");
        demo.Text.ShouldNotContain('\u001b');
        demo.Lines[^1].ShouldMatch("^All [0-9]+ checks held, in [0-9]+ s\\.$");
    }

    [SkippableFact]
    public async Task A_late_transaction_on_PostgreSQL_is_refused()
    {
        Installed.Require(
            File.Exists("/usr/lib/postgresql/15/bin/postgres"),
            "postgres is not installed; the Debian package postgresql-15 has it.");

        CommandOutput demo = await RunAsync("--scene", "database");

        demo.ExitCode.ShouldBe(0, $"{demo.Text}\n{demo.ErrorText}");
        demo.Lines.ShouldContain(line => line.Contains("the late transaction is refused", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Ctrl_C_ends_everything_and_leaves_no_directory()
    {
        using var temporary = new TempFolder();
        await using ChildProcess demo = ChildProcess.Start(
            TenureCommand.Program,
            [TenureCommand.File, "demo", "--json"],
            new Dictionary<string, string> { ["TMPDIR"] = temporary.FullName });
        await demo.Output.WaitForAsync(line => line.Contains("\"leading\"", StringComparison.Ordinal), "a worker leads");
        Directory.GetDirectories(temporary.FullName, "tenure-demo-*").ShouldHaveSingleItem();

        demo.Send(Signal.Interrupt);

        (await demo.WaitForExitAsync()).ShouldBe(130);
        Directory.GetDirectories(temporary.FullName, "tenure-demo-*").ShouldBeEmpty();
        ProcessesOf.Folder(temporary.FullName).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Killing_it_ends_its_nodes_and_workers_even_one_that_is_stopped()
    {
        using var temporary = new TempFolder();
        await using ChildProcess demo = ChildProcess.Start(
            TenureCommand.Program,
            [TenureCommand.File, "demo", "--scene", "pause", "--json"],
            new Dictionary<string, string> { ["TMPDIR"] = temporary.FullName });
        await demo.Output.WaitForAsync(line => line.Contains("\"Paused\"", StringComparison.Ordinal), "a worker is stopped");
        ProcessesOf.Folder(temporary.FullName).Count().ShouldBe(6);

        demo.Send(Signal.Kill);

        await Eventually.IsTrueAsync("all six processes are gone", () => !ProcessesOf.Folder(temporary.FullName).Any());
    }

    private static Task<CommandOutput> RunAsync(params string[] arguments) => Command.RunAsync(
        TenureCommand.Program, [TenureCommand.File, "demo", .. arguments], within: TimeSpan.FromMinutes(3));

    private static string? Name(JsonNode happened) => (string?)happened["event"];
}
