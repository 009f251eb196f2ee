using System.Net.Sockets;
using System.Text;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Serve;

/// <summary><c>tenure serve</c> as a unit of systemd with <c>Type=notify</c>. The test opens the socket that systemd would.</summary>
[Trait("Category", "All")]
public sealed class ServiceManagerTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly PortLease[] _ports = [PortLease.Take(), PortLease.Take(), PortLease.Take(), PortLease.Take()];

    public void Dispose()
    {
        foreach (PortLease port in _ports) port.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_is_ready_when_the_cluster_responds_through_it_and_says_that_it_stops(bool isInNoFolder)
    {
        string address = isInNoFolder ? $"@tenure-test-{Guid.NewGuid():n}" : _folder["notify"];
        using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(isInNoFolder ? $"\0{address[1..]}" : address));

        await using ChildProcess first = Serve(0, address);
        (await ReceiveNextAsync(manager)).ShouldBe("STATUS=waits for a majority of the cluster");
        await first.Output.WaitForLinesAsync(1);
        manager.Available.ShouldBe(0, "one of two members is no majority");

        await using ChildProcess second = Serve(1, address: null);
        (await ReceiveNextAsync(manager)).ShouldBe($"READY=1\nSTATUS=serves clients at http://127.0.0.1:{_ports[0].Number}");

        first.Send(Signal.Terminate);
        (await ReceiveNextAsync(manager)).ShouldBe("STOPPING=1");
        (await first.WaitForExitAsync()).ShouldBe(0, first.Errors.ToString());
        first.Errors.Lines.ShouldNotContain(line => line.Contains("NOTIFY_SOCKET"));
    }

    [Fact]
    public async Task A_socket_that_is_gone_is_named_and_the_member_serves()
    {
        await using ChildProcess node = Serve(0, _folder["nobody"]);

        await node.Output.WaitForLinesAsync(1);

        await node.Errors.WaitForAsync(
            line => line.StartsWith($"tenure: warning: NOTIFY_SOCKET '{_folder["nobody"]}': ", StringComparison.Ordinal),
            "it is said");
    }

    private static async Task<string> ReceiveNextAsync(Socket manager)
    {
        byte[] said = new byte[4096];
        using CancellationTokenSource late = new(Eventually.Deadline);
        int length = await manager.ReceiveAsync(said, late.Token);
        return Encoding.UTF8.GetString(said, 0, length);
    }

    private ChildProcess Serve(int member, string? address) => ChildProcess.Start(
        TenureCommand.Program,
        [
            TenureCommand.File, "serve", "--name", $"n{member}", "--data-dir", _folder[$"data{member}"], "--log-level", "error",
            "--listen-client-urls", $"http://127.0.0.1:{_ports[member].Number}",
            "--listen-peer-urls", $"http://127.0.0.1:{_ports[member + 2].Number}",
            "--initial-cluster", $"n0=http://127.0.0.1:{_ports[2].Number},n1=http://127.0.0.1:{_ports[3].Number}",
        ],
        address is null ? null : new Dictionary<string, string> { ["NOTIFY_SOCKET"] = address });
}
