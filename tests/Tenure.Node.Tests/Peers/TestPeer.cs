using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Tests.Peers;

/// <summary>A member's network without a node. It keeps what arrives, and what the network logs.</summary>
internal sealed class TestPeer : IPeerSink, IAsyncDisposable
{
    private readonly Testing.LineLog _log = new();

    public TestPeer(ulong id, PeerStreams streams, IPEndPoint? listen = null, bool announces = true)
    {
        Socket listener = TcpPeerNetwork.Listen(listen ?? new IPEndPoint(IPAddress.Loopback, 0));
        (Id, EndPoint) = (new NodeId(id), (IPEndPoint)listener.LocalEndPoint!);
        Network = TcpPeerNetwork.Start(
            0xC1,
            Id,
            announces ? Announced : "",
            [listener],
            () => MemberTable.OfFirst([]),
            this,
            TimeProvider.System,
            _log,
            versions: null,
            streams);
    }

    public NodeId Id { get; }

    public IPEndPoint EndPoint { get; }

    public TcpPeerNetwork Network { get; }

    public ConcurrentQueue<PeerFrame> Frames { get; } = [];

    /// <summary>Frames that are not urgent are accepted when this completes.</summary>
    public Task Room { get; set; } = Task.CompletedTask;

    public bool HasSeenRefusal { get; private set; }

    private string Announced => $"http://{EndPoint}";

    public static async Task UntilAsync(string what, Func<bool> condition)
    {
        for (long end = Environment.TickCount64 + 60_000; !condition(); await Task.Delay(10))
            if (Environment.TickCount64 >= end) throw new TimeoutException($"Not within 60 s: {what}");
    }

    public string[] Logged(string name) => _log.TextsOf(name);

    public async Task<string> LoggedAsync(string name, int count = 1)
    {
        await UntilAsync($"{count} times {name}", () => Logged(name).Length >= count);
        return Logged(name)[count - 1];
    }

    public void Send(TestPeer to, int bytes = 0)
    {
        Network.Send(to.Id, new SnapshotPartFrame(LogPosition.Start, 0, bytes, new byte[bytes]));
        Network.Flush();
    }

    public Task ReceivedAsync(int count) => UntilAsync($"{count} frames arrive", () => Frames.Count >= count);

    public override string ToString() => string.Join('\n', _log.Texts);

    public ValueTask DisposeAsync() => Network.DisposeAsync();

    public async ValueTask FrameArrivedAsync(NodeId from, PeerFrame frame, CancellationToken cancellationToken)
    {
        if (!frame.IsUrgent) await Room.WaitAsync(cancellationToken);
        Frames.Enqueue(frame);
    }

    public void FramesRead()
    {
    }

    public void PeerRefused(NodeId peer) => HasSeenRefusal = true;

    public void Removed()
    {
    }
}
