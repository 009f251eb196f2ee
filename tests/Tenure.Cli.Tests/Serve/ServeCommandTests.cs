using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Serve;

[Trait("Category", "All")]
public sealed class ServeCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly PortLease _client = PortLease.Take();
    private readonly PortLease _peer = PortLease.Take();

    public void Dispose()
    {
        _folder.Dispose();
        _client.Dispose();
        _peer.Dispose();
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task It_says_when_it_is_ready_and_ends_in_good_order_when_it_is_asked_to()
    {
        await using ChildProcess node = TenureCommand.Start(["serve", .. Arguments()]);
        string ready = await node.Output.WaitForAsync(line => line.StartsWith("tenure: member", StringComparison.Ordinal), "it is ready");
        ready.ShouldMatch($@"^tenure: member default \([0-9a-f]+\) serves clients at http://127\.0\.0\.1:{_client.Number}$");

        node.Send(Signal.Terminate);

        (await node.WaitForExitAsync()).ShouldBe(0, node.Errors.ToString());
    }

    [Fact]
    public async Task A_port_that_is_in_use_is_named()
    {
        using var squatter = new TcpListener(IPAddress.Loopback, _client.Number);
        squatter.Start();

        CommandOutput refused = await TenureCommand.RunAsync(["serve", .. Arguments()]);

        refused.ExitCode.ShouldBe(2);
        refused.ErrorText.ShouldBe($"tenure: cannot listen on 127.0.0.1:{_client.Number}: the address is in use by another process");
    }

    [Fact]
    public async Task The_data_directory_of_another_cluster_or_member_is_refused()
    {
        string cluster = $"default=http://127.0.0.1:{_peer.Number},other=http://127.0.0.1:1";
        await RunOnceAsync("--initial-cluster", cluster);

        CommandOutput ofCluster = await TenureCommand.RunAsync(["serve", .. Arguments(), "--initial-cluster-token", "another"]);
        CommandOutput ofMember = await TenureCommand.RunAsync(["serve", .. Arguments(), "--name", "other"]);

        (ofCluster.ExitCode, ofCluster.ErrorText).ShouldBe(
            (2, $"tenure: '{_folder["data"]}' belongs to a cluster with another --initial-cluster-token than "
                + "'another'; set --data-dir to this member's own directory"));
        (ofMember.ExitCode, ofMember.ErrorText).ShouldBe(
            (2, $"tenure: '{_folder["data"]}' belongs to member 'default', not to 'other'; set --data-dir to this member's own directory"));
    }

    [Theory]
    [InlineData("other=http://127.0.0.1:1 is missing", "--initial-cluster", "default=SELF,other=http://127.0.0.1:1")]
    [InlineData("other=http://127.0.0.1:1 is missing, default=SELF is new", "--initial-cluster", "other=http://127.0.0.1:1")]
    [InlineData("which now gets the name 'new'", "--name", "new")]
    public async Task Who_has_run_before_goes_on_whatever_the_flags_say_of_the_first_start(string warning, string flag, string value)
    {
        string self = $"http://127.0.0.1:{_peer.Number}";
        await RunOnceAsync("--initial-cluster-token", "mine");

        await using ChildProcess again = TenureCommand.Start(
            ["serve", .. Arguments(), "--initial-cluster-token", "mine", flag, value.Replace("SELF", self, StringComparison.Ordinal)]);

        await again.Output.WaitForLinesAsync(1);
        string said = await again.Errors.WaitForAsync(
            line => line.StartsWith("tenure: warning: ", StringComparison.Ordinal), "it says what does not count");
        said.ShouldEndWith(warning.Replace("SELF", self, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_heartbeat_that_is_not_well_below_the_election_timeout_is_refused()
    {
        CommandOutput refused = await TenureCommand.RunAsync(
            ["serve", .. Arguments(), "--election-timeout", "500", "--heartbeat-interval", "101"]);

        refused.ExitCode.ShouldBe(2);
        refused.ErrorText.ShouldBe("tenure: election timeout 500 ms must be at least five times the heartbeat interval 101 ms");
    }

    [Fact]
    public async Task Status_shows_an_automatic_election_timeout()
    {
        await using ChildProcess node = TenureCommand.Start(["serve", .. Arguments(), "--election-timeout", "auto"]);
        await node.Output.WaitForLinesAsync(1);

        await Eventually.IsTrueAsync(
            "the status has the timeout",
            async _ => (await TenureCommand.RunAsync("status", "--json", "--endpoints", $"http://127.0.0.1:{_client.Number}")).Lines
                .Any(line => JsonNode.Parse(line)!["autoElectionTimeoutMs"]?.GetValue<double>() is >= 125 and <= 3000));
    }

    [Fact]
    public async Task An_even_number_of_voters_is_accepted_with_a_warning()
    {
        string self = $"http://127.0.0.1:{_peer.Number}";
        await using ChildProcess node = TenureCommand.Start([
            "serve", .. Arguments(), "--initial-cluster", $"default={self},other=http://127.0.0.1:1"]);

        await node.Output.WaitForLinesAsync(1);

        node.Errors.Lines.ShouldContain(
            "tenure: warning: 2 voters tolerate the loss of 0, and so do 1. "
            + "The last voter only increases the majority. Use an odd number of voters.");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_controlled_node_ends_with_its_parents_pipe()
    {
        await using ChildProcess node = TenureCommand.Start(["serve", .. Arguments(), "--test-control"]);
        await node.Output.WaitForLinesAsync(1);

        await node.WriteToEndAsync("");

        await node.WaitForExitAsync();
    }

    private async Task RunOnceAsync(params string[] more)
    {
        await using ChildProcess first = TenureCommand.Start(["serve", .. Arguments(), .. more]);
        await first.Output.WaitForLinesAsync(1);
        first.Send(Signal.Terminate);
        await first.WaitForExitAsync();
    }

    private string[] Arguments() => [
        "--data-dir", _folder["data"],
        "--listen-client-urls", $"http://127.0.0.1:{_client.Number}",
        "--listen-peer-urls", $"http://127.0.0.1:{_peer.Number}",
        "--log-level", "error",
    ];
}
