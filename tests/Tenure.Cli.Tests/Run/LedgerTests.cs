using System.Text.Json;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

/// <summary>What the commands write to the file of <c>--ledger</c>.</summary>
[Trait("Category", "All")]
public sealed class LedgerTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Ledger => _folder["ledger.jsonl"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("exit 7", 7, "")]
    [InlineData("kill -9 $$", 137, "9")]
    public async Task Run_says_which_command_ran_and_how_it_ended(string script, int exitCode, string signal)
    {
        await using ChildProcess run = Run("a", script);
        (await run.WaitForExitAsync()).ShouldBe(exitCode, run.Errors.ToString());

        WrittenLedger.Names(Ledger).ShouldBe(
            ["Standing", "Elected", "CommandBegan", "CommandEnded", "Resigning", "LedgerClosed"], ignoreOrder: true);
        JsonElement ended = WrittenLedger.Read(Ledger).Single(line => line.Text("event") == "CommandEnded");
        (ended.Text("command"), ended.Text("exitCode"), ended.Text("signal")).ShouldBe(("sh", $"{exitCode}", signal));
        File.ReadAllText(Ledger).ShouldNotContain(script, Case.Sensitive, "arguments may be secrets");
    }

    [Fact]
    public async Task Two_candidates_on_one_file_record_one_history()
    {
        await using ChildProcess first = Run("first", "echo up; exec sleep 600");
        await first.Output.WaitForLinesAsync(1);
        await using ChildProcess second = Run("second", "echo up; exec sleep 600");
        await Eventually.IsTrueAsync("the second stands", () => WrittenLedger.Names(Ledger).Count(name => name == "Standing") == 2);

        first.Send(Signal.Terminate);
        await second.Output.WaitForLinesAsync(1);
        second.Send(Signal.Terminate);
        await Task.WhenAll(first.WaitForExitAsync(), second.WaitForExitAsync());

        WrittenLedger.Read(Ledger).Where(line => line.Text("event") == "Elected").Select(line => (line.Text("source"), line.Text("token")))
            .ShouldBe([("first", "1"), ("second", "2")]);
        WrittenLedger.Read(Ledger).Where(line => line.Text("event") == "LedgerClosed").Select(line => line.Text("source"))
            .ShouldBe(["first", "second"]);
    }

    [Fact]
    public async Task A_write_of_the_command_is_there_too_with_both_tokens()
    {
        (await TenureCommand.RunAsync("fence", "provision", _folder["data"], "--scope", "nightly")).ExitCode.ShouldBe(0);
        string put = $"'{TenureCommand.Program}' '{TenureCommand.File}' fence put '{_folder["data"]}/file'";

        await using ChildProcess run = Run("a", $"echo new | {put} --token 5 && echo late | {put}");
        (await run.WaitForExitAsync()).ShouldBe(3, run.Errors.ToString());

        WrittenLedger.Read(Ledger).Where(line => line.TryGetProperty("presented", out _))
            .Select(line => $"{line.Text("event")} {line.Text("candidate")} {line.Text("presented")} {line.Text("highest")}")
            .ShouldBe(["WriteAccepted a 5 5", "WriteRefused a 1 5"]);
    }

    [SkippableFact]
    public async Task A_full_disk_ends_no_leadership()
    {
        Installed.Require(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "Only root can mount.");
        Directory.CreateDirectory(_folder["small"]);
        string[] run = ["run", "nightly", "--directory", _folder["elections"], "--ledger", _folder["small/ledger"], "--", "echo", "leads"];
        const string Full =
            "mount -t tmpfs -o size=16k tmpfs \"$0\" && ! head -c 1M /dev/zero >\"$0/rest\" && \"$@\" && wc -c <\"$0/ledger\"";

        CommandOutput output = await Command.RunAsync(
            "unshare", ["--mount", "sh", "-c", Full, _folder["small"], TenureCommand.Program, TenureCommand.File, .. run]);

        output.Lines.ShouldBe(["leads", "0"], output.ErrorText);
    }

    [Theory]
    [InlineData(
        "run e --ledger /dev/stderr -- true",
        "The ledger '/dev/stderr' cannot be written: it is a pipe or a terminal, and not a file")]
    [InlineData("serve --ledger /dev/stderr", "The ledger '/dev/stderr' cannot be written: it is a pipe or a terminal, and not a file")]
    [InlineData("run e --ledger - -- true", "--ledger '-': it must name a file (see tenure run --help)")]
    [InlineData("serve --ledger no/ledger", "--ledger 'no/ledger': there is no directory 'no' (see tenure serve --help)")]
    public async Task What_is_no_file_is_refused_with_one_line(string words, string problem)
    {
        CommandOutput output = await TenureCommand.RunAsync(words.Split(' '));

        output.ExitCode.ShouldBe(2);
        output.ErrorLines.ShouldHaveSingleItem().ShouldBe($"tenure: {problem}");
    }

    [Fact]
    public async Task A_clusters_members_share_a_ledger_and_say_who_leads()
    {
        await using ChildProcess dev = TenureCommand.Start("dev", "--base-port", "0", "--ledger", Ledger);
        await dev.Output.WaitForAsync(line => line.Contains(" leads the cluster", StringComparison.Ordinal), "a leader");
        await Eventually.IsTrueAsync("it is in the ledger", () => WrittenLedger.Read(Ledger).Any(Leads));
        dev.Send(Signal.Terminate);
        await dev.WaitForExitAsync();

        IReadOnlyList<JsonElement> lines = WrittenLedger.Read(Ledger);
        lines.Select(line => line.Text("source")).Distinct().Order().ShouldBe(["n1", "n2", "n3"]);
        JsonElement led = lines.First(Leads);
        led.GetProperty("term").ValueKind.ShouldBe(JsonValueKind.Number);
        lines.First(line => line.Text("event") == "MemberNamed" && line.Text("member") == led.Text("leader")).Text("name")
            .ShouldBe(led.Text("source"));
    }

    [Fact]
    public async Task A_resignation_because_the_service_stalls_is_logged_with_its_reason()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new(InMemory: true));
        int server = cluster.Members[0].Process.Id;
        // The service runs again in time for the release, and the command exits as if its work were done.
        string script = $"trap 'kill -CONT {server}; exit 0' TERM; kill -STOP {server}; sleep 600 & wait";

        CommandOutput run = await TenureCommand.RunAsync(
            "run", "nightly", "--endpoints", cluster.Endpoints, "--lease", "4", "--ledger", Ledger, "--", "sh", "-c", script);

        run.ExitCode.ShouldBe(ExitCode.LeadershipLost);
        // On a busy machine, the lease may expire before the command has exited.
        WrittenLedger.Names(Ledger).ShouldContain(name => name == "LeaseExpiring" || name == "Lost");
        CommandOutput explain = await TenureCommand.RunAsync("explain", "--json", Ledger);
        JsonElement change = JsonElement.Parse(string.Concat(explain.Lines)).GetProperty("changes").EnumerateArray().ShouldHaveSingleItem();
        change.Text("cause").ShouldNotBe("handover");
    }

    private static bool Leads(JsonElement line) => line.Text("event") == "RoleChanged" && line.Text("role") == "Leader";

    private ChildProcess Run(string candidate, string script) => TenureCommand.Start(
        "run", "nightly", "--directory", _folder["elections"], "--candidate", candidate, "--ledger", Ledger, "--", "sh", "-c", script);
}
