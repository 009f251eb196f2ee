using System.Net;
using System.Net.Sockets;

namespace Tenure.EndToEnd.Tests.Failures;

/// <summary>Connections of real members that die without a sign, or never open.</summary>
[Trait("Category", "All")]
public sealed class ConnectionTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly PortLease _client = PortLease.Take();
    private readonly PortLease _peer = PortLease.Take();
    private readonly PortLease _other = PortLease.Take();

    public void Dispose()
    {
        foreach (IDisposable each in (IDisposable[])[_folder, _client, _peer, _other]) each.Dispose();
    }

    /// <summary>The benchmark fails if no put succeeds within three minutes. Without keep-alives, it takes a quarter of an hour.</summary>
    [SkippableTheory]
    [InlineData("moved")]
    [InlineData("forgot")]
    [Trait("Category", "Liveness")]
    public async Task A_cluster_serves_again_after_its_connections_have_died(string fault)
    {
        await SkipWithoutFirewallAsync();

        CommandOutput run = await Command.RunAsync(
            "bash",
            [
                Path.Combine(SourceTree.Root, "tools", "bench", "connections.sh"),
                fault,
                TenureCommand.Program,
                TenureCommand.File,
                "serve",
                "--election-timeout",
                "1500",
            ],
            within: TimeSpan.FromMinutes(7));

        run.ShouldSucceed();
    }

    /// <summary>The script fails unless the follower turns unready, and the doctor's advice makes it ready again.</summary>
    [SkippableTheory]
    [InlineData("to-leader")]
    [InlineData("to-follower")]
    [InlineData("both")]
    [Doctor.FollowsAdvice("lower the MTU")]
    [Trait("Category", "Liveness")]
    public async Task A_follower_is_not_ready_while_its_link_drops_large_packets(string direction)
    {
        await SkipWithoutFirewallAsync();
        string script = Path.Combine(SourceTree.Root, "tests", "Tenure.EndToEnd.Tests", "Failures", "large-packets.sh");

        CommandOutput run = await Command.RunAsync(
            "bash", [script, direction, TenureCommand.Program, TenureCommand.File], within: TimeSpan.FromMinutes(7));

        run.ShouldSucceed();
    }

    [Theory]
    [InlineData("new")]
    [InlineData("existing")]
    public async Task A_member_says_whom_it_cannot_reach_and_why(string state)
    {
        string other = $"http://localhost:{_other.Number}";
        await using ChildProcess member = Serve(
            "127.0.0.1",
            "--name",
            "a",
            "--initial-cluster-state",
            state,
            "--initial-cluster",
            $"a=http://127.0.0.1:{_peer.Number},b={other}");

        string warning = await member.Errors.WaitForAsync(
            line => line.Contains("cannot reach", StringComparison.OrdinalIgnoreCase), "a warning");

        warning.ShouldContain(other);
        warning.ShouldContain($"connection refused at 127.0.0.1:{_other.Number}");
    }

    [Theory]
    [InlineData("0.0.0.0", "")]
    [InlineData("[::]", "")]
    [InlineData("[::]", "1")]
    public async Task All_addresses_are_those_of_each_IP_family_that_the_machine_has(string host, string disablesIPv6)
    {
        await using ChildProcess member = ChildProcess.Start(
            TenureCommand.Program,
            [TenureCommand.File, .. Flags(host), "--listen-metrics-urls", $"http://{host}:{_other.Number}"],
            new Dictionary<string, string> { ["DOTNET_SYSTEM_NET_DISABLEIPV6"] = disablesIPv6 });
        await member.Output.WaitForAsync(line => line.Contains("serves clients"), "the start");

        foreach (IPAddress address in disablesIPv6 == "1"
            ? [IPAddress.Loopback]
            : (IPAddress[])[IPAddress.Loopback, IPAddress.IPv6Loopback])
        {
            foreach (PortLease port in (PortLease[])[_client, _peer, _other])
            {
                using TcpClient client = new(address.AddressFamily);
                await client.ConnectAsync(address, port.Number);
            }
        }
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_client_that_does_not_respond_to_pings_loses_its_connection()
    {
        await using ChildProcess member = Serve("127.0.0.1", "--grpc-keepalive-interval", "1s", "--grpc-keepalive-timeout", "1s");
        await member.Output.WaitForAsync(line => line.Contains("serves clients"), "the start");
        using TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, _client.Number);

        // The preface and empty settings.
        await client.GetStream().WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0"u8.ToArray());

        // With the defaults, this takes 80 s.
        await client.GetStream().CopyToAsync(Stream.Null).WaitAsync(Eventually.Deadline);
    }

    private static async Task SkipWithoutFirewallAsync()
    {
        CommandOutput probe = await Command.RunAsync(
            "sh", ["-c", "PATH=$PATH:/usr/sbin unshare -rnm sh -c 'ip link add type bridge && nft add table inet probe'"]);
        Skip.If(probe.ExitCode != 0, $"no network namespaces with a firewall here: {probe.ErrorText}");
    }

    private ChildProcess Serve(string host, params string[] flags) => TenureCommand.Start([.. Flags(host), .. flags]);

    private string[] Flags(string host) =>
        [
            "serve",
            "--data-dir",
            _folder["data"],
            "--listen-client-urls",
            $"http://{host}:{_client.Number}",
            "--listen-peer-urls",
            $"http://{host}:{_peer.Number}",
        ];
}
