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
    [InlineData(7, 8)]
    [InlineData(8, 7)]
    [InlineData(8, 8)]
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
    }

    [Fact]
    public async Task A_member_without_a_version_in_common_is_refused_with_the_reason()
    {
        LineLog olderLog = new(), log = new();
        await using TcpPeerNetwork older = Start(Listener, newest: 6, new CountingSink(), olderLog, out int olderPort);
        await using TcpPeerNetwork present = Start(Caller, PeerVersions.Known.Newest, new CountingSink(), log, out int port);

        present.ConnectTo([new PeerAddress(Listener, "127.0.0.1", olderPort)]);
        older.ConnectTo([new PeerAddress(Caller, "127.0.0.1", port)]);

        await log.WaitForAsync("PeerTurnedAway").WaitAsync(Deadline);
        await log.WaitForAsync("PeerUnreachable", "It speaks version 6 of the members' protocol, and this member 7");
        present.Connected.ShouldBeEmpty();
        older.Connected.ShouldBeEmpty();
    }

    private static TcpPeerNetwork Start(NodeId self, int newest, CountingSink sink, ILogger log, out int port)
    {
        Socket listener = TcpPeerNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        PeerVersions versions = new(Math.Min(PeerVersions.Known.Oldest, (ushort)newest), (ushort)newest);
        return TcpPeerNetwork.Start(0xC1, self, "", [listener], () => MemberTable.OfFirst([]), sink, TimeProvider.System, log, versions);
    }
}
