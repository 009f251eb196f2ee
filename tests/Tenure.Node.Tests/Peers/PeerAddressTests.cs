using System.Net;
using System.Net.Sockets;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Testing;

namespace Tenure.Node.Tests.Peers;

/// <summary>How a member finds the address of a peer. The name server is a stand-in.</summary>
/// <remarks>A port that the kernel picks for IPv6 may be in use for IPv4, so a test with both families leases one.</remarks>
[Trait("Category", "Liveness")]
public sealed class PeerAddressTests
{
    private const string Connected = "PeerConnected";

    [Fact]
    public async Task The_name_is_resolved_again_although_an_earlier_lookup_hangs()
    {
        using var port = PortLease.Take();
        await using var acceptor = new TestPeer(2, PeerStreams.Plain, new IPEndPoint(IPAddress.IPv6Loopback, port.Number));
        var end = new TaskCompletionSource<IPAddress[]>();
        int lookups = 0;
        await using var dialer = new TestPeer(1, Resolving(_ => Interlocked.Increment(ref lookups) switch
        {
            1 => [IPAddress.Loopback],
            2 => end.Task.Result,
            3 => throw new SocketException((int)SocketError.HostNotFound),
            _ => [IPAddress.IPv6Loopback],
        }));

        dialer.Network.ConnectTo([new PeerAddress(acceptor.Id, "peer", acceptor.EndPoint.Port)]);

        await dialer.LoggedAsync(Connected);
        end.SetResult([]);
    }

    [Fact]
    public async Task An_unexpected_exception_is_logged_and_the_member_dials_again()
    {
        await using var acceptor = new TestPeer(2, PeerStreams.Plain, new IPEndPoint(IPAddress.Loopback, 0));
        await using var dialer = new TestPeer(1, PeerStreams.Plain.With(new SocketsThatFailOnce()));

        dialer.Network.ConnectTo([new PeerAddress(acceptor.Id, "127.0.0.1", acceptor.EndPoint.Port)]);

        await dialer.LoggedAsync("PeerDialFailed");
        await dialer.LoggedAsync(Connected);
    }

    [Fact]
    public async Task The_last_addresses_stay_in_use_while_the_name_server_fails()
    {
        int lookups = 0;
        var resolver = new HostResolver(_ => ++lookups == 1 ? [IPAddress.Loopback] : throw new SocketException((int)SocketError.TryAgain));
        await resolver.ResolveAsync("peer", TimeProvider.System, CancellationToken.None);

        (await resolver.ResolveAsync("peer", TimeProvider.System, CancellationToken.None)).ShouldBe([IPAddress.Loopback]);
    }

    [Fact]
    public async Task A_callers_address_is_tried_while_the_name_server_has_a_former_one_or_none()
    {
        IPAddress former = IPAddress.Parse("192.0.2.1"), caller = IPAddress.Parse("192.0.2.2");
        var resolver = new HostResolver(name => name == "moved" ? [former] : throw new SocketException((int)SocketError.HostNotFound));
        await ResolveAsync("moved");
        await Should.ThrowAsync<ConnectException>(ResolveAsync("new"));

        resolver.Suggest("moved", caller);
        resolver.Suggest("new", caller);
        resolver.Suggest("new", IPAddress.Loopback);

        (await ResolveAsync("moved")).ShouldBe([former, caller]);
        (await ResolveAsync("new")).ShouldBe([caller]);

        Task<IPAddress[]> ResolveAsync(string name) => resolver.ResolveAsync(name, TimeProvider.System, CancellationToken.None);
    }

    [Fact]
    public async Task Each_URL_and_each_address_gets_its_turn_even_behind_one_that_accepts_and_hangs()
    {
        using var port = PortLease.Take();
        await using var acceptor = new TestPeer(2, PeerStreams.Plain, new IPEndPoint(IPAddress.IPv6Loopback, port.Number));
        using var mute = new TcpListener(IPAddress.Loopback, acceptor.EndPoint.Port);
        mute.Start();
        await using var dialer = new TestPeer(1, Resolving(name => name == "peer" ? [IPAddress.Loopback, IPAddress.IPv6Loopback] : []));

        dialer.Network.ConnectTo(
            [new PeerAddress(acceptor.Id, "mistyped", 1), new PeerAddress(acceptor.Id, "peer", acceptor.EndPoint.Port)]);

        await dialer.LoggedAsync(Connected);
    }

    [Fact]
    public async Task A_member_that_knows_only_a_former_URL_warns_and_then_uses_the_one_from_the_peers_hello()
    {
        await using var moved = new TestPeer(2, PeerStreams.Plain);
        await using var lagging = new TestPeer(1, Resolving(_ => throw new SocketException((int)SocketError.HostNotFound)));
        lagging.Network.ConnectTo([new PeerAddress(moved.Id, "former", 2380)]);

        moved.Network.ConnectTo([new PeerAddress(lagging.Id, "127.0.0.1", lagging.EndPoint.Port)]);

        (await lagging.LoggedAsync("PeerReachable")).ShouldContain($"http://{moved.EndPoint}");
        lagging.Logged("PeerUnreachable").ShouldHaveSingleItem().ShouldMatch(@"at http://former:2380 for \d+ s: unknown host\.$");
    }

    [Theory]
    [InlineData("https://[::1]", "::1")]
    [InlineData("https://[::1%251]", "::1")]
    [InlineData("https://127.0.0.1", "127.0.0.1")]
    [InlineData("https://[::ffff:127.0.0.1]", "127.0.0.1")]
    public async Task A_listener_on_all_addresses_is_reached_and_trusted_in_both_families(string url, string certified)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        PeerStreams streams = DeadTlsConnectionTests.Secure(folder, certified);
        await using var acceptor = new TestPeer(2, streams, IPEndPoints.ToBind(new IPEndPoint(IPAddress.Any, 0), []));
        await using var dialer = new TestPeer(1, streams);

        dialer.Network.ConnectTo([PeerAddress.TryParse(acceptor.Id, $"{url}:{acceptor.EndPoint.Port}")!.Value]);

        await dialer.LoggedAsync(Connected);
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task An_IPv4_client_of_a_listener_on_all_addresses_is_logged_as_IPv4()
    {
        await using var acceptor = new TestPeer(2, PeerStreams.Plain, new IPEndPoint(IPAddress.IPv6Any, 0));
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(IPAddress.Loopback, acceptor.EndPoint.Port);

        await client.SendAsync(new byte[Handshake.HelloSize]);

        (await acceptor.LoggedAsync("PeerSentGarbage")).ShouldContain("from 127.0.0.1:");
    }

    [Fact]
    public void The_zone_of_an_address_is_kept()
    {
        PeerAddress address = PeerAddress.TryParse(new NodeId(1), "http://[fe80::1%257]:2380")!.Value;

        (address.Url, IPEndPoints.ParseHost(address.Host)!.ScopeId).ShouldBe(("http://[fe80::1%257]:2380", 7));
    }

    private static PeerStreams Resolving(Func<string, IPAddress[]> lookUp) =>
        PeerStreams.Plain.With(new PeerSockets { Resolver = new HostResolver(lookUp) });

    private sealed class SocketsThatFailOnce : PeerSockets
    {
        private int _attempts;

        public override ValueTask ConnectAsync(Socket socket, EndPoint peer, CancellationToken cancellationToken) =>
            ++_attempts == 1 ? throw new InvalidOperationException() : base.ConnectAsync(socket, peer, cancellationToken);
    }
}
