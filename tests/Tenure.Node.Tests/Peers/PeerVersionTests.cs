using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Testing;

namespace Tenure.Node.Tests.Peers;

/// <summary>Members of neighbouring versions, each with its own network.</summary>
public sealed class PeerVersionTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private static readonly NodeId Caller = new(1);
    private static readonly NodeId Listener = new(2);

    [Theory]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    [InlineData(3, 3)]
    public async Task Members_reach_each_other_where_they_have_a_version_in_common(int callersNewest, int listenersNewest)
    {
        var log = new LineLog();
        var heard = new CountingSink();
        await using TcpPeerNetwork listening = Start(Listener, listenersNewest, heard, NullLogger.Instance, out int port);
        await using TcpPeerNetwork calling = Start(Caller, callersNewest, new CountingSink(), log, out _);

        calling.ConnectTo([new PeerAddress(Listener, "127.0.0.1", port)]);
        await log.WaitForAsync("PeerConnected").WaitAsync(Deadline);
        calling.Send(Listener, new RaftFrame(new TimeoutNow(Caller, Listener, new Term(1))));
        calling.Flush();

        (await heard.Frames.WaitAsync(Deadline)).ShouldBeTrue("no frame arrived");
        (calling.FindPeerWithout(3) is null).ShouldBe(callersNewest == 3 && listenersNewest == 3);
    }

    [Fact]
    public async Task An_older_member_gets_no_keep_alives_and_need_not_send_any()
    {
        await using var older = new TestPeer(1, PeerStreams.Plain, versions: new PeerVersions(2, 3));
        await using var newer = new TestPeer(2, PeerStreams.Plain);
        await using var clock = new TestPeer(3, PeerStreams.Plain);

        newer.Network.ConnectTo(
            [new PeerAddress(older.Id, "127.0.0.1", older.EndPoint.Port), new PeerAddress(clock.Id, "127.0.0.1", clock.EndPoint.Port)]);
        await newer.LoggedAsync("PeerConnected", 2);

        // A keep-alive has five bytes, so this is twice the timeout.
        await TestPeer.UntilAsync("ten keep-alives are sent", () => SentTo(clock) >= 50);
        SentTo(older).ShouldBe(0);
        newer.Network.Connected.ShouldContain(older.Id);

        long SentTo(TestPeer peer) => newer.Network.Traffic.Single(traffic => traffic.Peer == peer.Id).SentBytes;
    }

    [Fact]
    public async Task A_member_that_was_never_seen_may_be_of_any_version()
    {
        await using TcpPeerNetwork calling = Start(Caller, 3, new CountingSink(), NullLogger.Instance, out _);
        using var closed = PortLease.Take();

        calling.ConnectTo([new PeerAddress(Listener, "127.0.0.1", closed.Number)]);

        calling.FindPeerWithout(2).ShouldNotBeNull();
    }

    private static TcpPeerNetwork Start(NodeId self, int newest, CountingSink sink, ILogger log, out int port)
    {
        Socket listener = TcpPeerNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        return TcpPeerNetwork.Start(
            0xC1, self, "", [listener], () => MemberTable.OfFirst([]), sink, TimeProvider.System, log, new PeerVersions(2, (ushort)newest));
    }
}
