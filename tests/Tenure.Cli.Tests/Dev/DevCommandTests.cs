using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Tenure.Cli.Processes;
using Tenure.Testing;
using Signal = Tenure.Testing.Signal;

namespace Tenure.Cli.Tests.Dev;

[Trait("Category", "All")]
public sealed class DevCommandTests
{
    [Fact]
    public async Task A_port_in_use_is_named_before_anything_is_asked_of_whoever_has_it()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        int port = ((IPEndPoint)taken.LocalEndpoint).Port;

        CommandOutput dev = await TenureCommand.RunAsync("dev", "--base-port", $"{port}");

        dev.ExitCode.ShouldBe(2);
        dev.ErrorText.ShouldBe($"tenure: another process uses port {port}; with --base-port 0 the command uses free ports");
    }

    [Theory]
    [InlineData("")]
    [InlineData("/below")]
    public async Task A_data_directory_that_cannot_be_one_is_refused(string below)
    {
        using var temporary = new TempFolder();
        await File.WriteAllTextAsync(temporary["file"], "");
        string directory = temporary["file"] + below;

        CommandOutput dev = await TenureCommand.RunAsync("dev", "--base-port", "0", "--data-dir", directory);

        dev.ExitCode.ShouldBe(2);
        dev.ErrorLines.ShouldHaveSingleItem().ShouldStartWith($"tenure: cannot use the data directory '{directory}': ");
    }

    [Fact]
    public async Task A_data_directory_whose_ports_are_no_numbers_is_refused()
    {
        using var temporary = new TempFolder();
        await File.WriteAllTextAsync(temporary["ports"], "2379 x");

        CommandOutput dev = await TenureCommand.RunAsync("dev", "--data-dir", temporary.FullName);

        dev.ExitCode.ShouldBe(2);
        dev.ErrorLines.ShouldHaveSingleItem().ShouldStartWith($"tenure: cannot use the data directory '{temporary.FullName}': ");
    }

    [Fact]
    public async Task A_data_directory_that_is_made_and_each_leader_are_reported()
    {
        using var temporary = new TempFolder();
        await using ChildProcess dev = TenureCommand.Start("dev", "--base-port", "0", "--json", "--data-dir", temporary["new"]);
        string first = await dev.Output.WaitForAsync(line => line.Contains("\"leader\"", StringComparison.Ordinal), "who leads");
        JsonNode[] events = [.. dev.Output.Lines.Select(line => JsonNode.Parse(line)!)];
        string leader = (string)JsonNode.Parse(first)!["name"]!;

        using var process = Process.GetProcessById(
            events.Single(ready => (string?)ready["event"] == "ready" && (string?)ready["name"] == leader)["pid"]!.GetValue<int>());
        process.Kill();

        dev.Errors.Lines.ShouldBe([$"tenure: created the data directory '{temporary["new"]}', which did not exist"]);
        string ended = await dev.Output.WaitForAsync(line => line.Contains("\"ended\"", StringComparison.Ordinal), "the leader has ended");
        ended.ShouldBe($$"""{"event":"ended","name":"{{leader}}"}""");
        string next = await dev.Output.WaitForAsync(
            line => line.Contains("\"leader\"", StringComparison.Ordinal) && line != first, "another leads");
        JsonNode.Parse(next)!["term"]!.GetValue<ulong>().ShouldBeGreaterThan(JsonNode.Parse(first)!["term"]!.GetValue<ulong>());
    }

    [Fact]
    public async Task A_usual_port_that_is_taken_is_named()
    {
        // Where somebody has it already, it is taken as well.
        using var taken = new TcpListener(IPAddress.Loopback, 2379);
        if (FreePorts.IsFree(2379)) taken.Start();

        await using ChildProcess dev = TenureCommand.Start("dev");

        await dev.Output.WaitForLinesAsync(4);
        dev.Errors.Lines.ShouldBe(["tenure: another process uses port 2379, so the cluster uses other ports:"]);
    }

    [Fact]
    public async Task The_dashboard_is_at_the_printed_address()
    {
        const string Words = "the dashboard is at ";
        await using ChildProcess dev = TenureCommand.Start("dev", "--base-port", "0");
        await dev.Output.WaitForLinesAsync(4);
        using HttpClient browser = new() { DefaultRequestHeaders = { { "Accept", "text/html" } } };

        string line = dev.Output.Lines.Single(line => line.StartsWith(Words, StringComparison.Ordinal));

        (await browser.GetStringAsync(new Uri(line[Words.Length..]))).ShouldContain("<title>Tenure</title>");
    }

    [Fact]
    public async Task Two_signals_in_a_row_leave_no_directory()
    {
        using var temporary = new TempFolder();
        await using ChildProcess dev = ChildProcess.Start(
            TenureCommand.Program,
            [TenureCommand.File, "dev", "--base-port", "0"],
            new Dictionary<string, string> { ["TMPDIR"] = temporary.FullName });
        await dev.Output.WaitForLinesAsync(3);
        Directory.GetDirectories(temporary.FullName, "tenure-dev-*").ShouldHaveSingleItem();

        // Two different ones: of two alike, the second may vanish in the first.
        dev.Send(Signal.Interrupt);
        dev.Send(Signal.Terminate);

        (await dev.WaitForExitAsync()).ShouldBeOneOf(130, 143);
        Directory.GetDirectories(temporary.FullName, "tenure-dev-*").ShouldBeEmpty();
    }
}
