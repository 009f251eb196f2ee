using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Testing;

namespace Tenure.Node.Tests.Peers;

/// <summary>One end is the network, the other a peer made of sockets.</summary>
public sealed class TcpPeerNetworkTests : IDisposable
{
    private const ulong Cluster = 0xC1;

    private static readonly NodeId Self = new(1);
    private static readonly NodeId Guest = new(7);

    private static readonly PeerFrame Word = new RaftFrame(new TimeoutNow(Self, Guest, new Term(1)));

    private readonly CancellationTokenSource _deadline = new(TimeSpan.FromSeconds(60));
    private readonly TcpListener _guestsPort = new(IPAddress.Loopback, 0);

    private CancellationToken Deadline => _deadline.Token;

    public void Dispose()
    {
        _guestsPort.Dispose();
        _deadline.Dispose();
    }

    [Fact]
    public async Task A_guest_is_served_until_its_newest_connection_ends()
    {
        _guestsPort.Start();
        var log = new LineLog();
        var sink = new CountingSink();
        Socket listener = TcpPeerNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var endpoint = (IPEndPoint)listener.LocalEndPoint!;
        await using var network = TcpPeerNetwork.Start(
            Cluster, Self, "", [listener], () => MemberTable.OfFirst([]), sink, TimeProvider.System, log);
        Task<PeerFrame> arrived = ReceiveFrameAsync();
        using Socket older = await DialAsync(endpoint);
        await log.WaitForAsync("PeerConnected").WaitAsync(Deadline);
        using Socket newer = await DialAsync(endpoint);

        // Once it has read two frames from the newer connection, the network knows it for the newest.
        for (int frames = 1; frames <= 2; frames++)
        {
            await newer.SendAsync(Frame(), Deadline);
            await sink.Frames.WaitAsync(Deadline);
        }

        // Bytes that are no frame end a connection, and the network says so when it is done with it.
        await older.SendAsync("\uffff\uffff\uffff"u8.ToArray(), Deadline);
        await log.WaitForAsync("PeerSentGarbage").WaitAsync(Deadline);

        network.Send(Guest, Word);
        network.Flush();
        (await arrived).ShouldBe(Word);
    }

    /// <summary>A timer's callback may run while what it is to end has just ended, and whatever it throws ends the process.</summary>
    [Fact]
    public async Task A_deadline_that_fires_late_harms_neither_the_process_nor_the_connection()
    {
        _guestsPort.Start();
        var log = new LineLog();
        var sink = new CountingSink();
        var time = new LateTimers();
        Socket listener = TcpPeerNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var endpoint = (IPEndPoint)listener.LocalEndPoint!;
        await using var network = TcpPeerNetwork.Start(Cluster, Self, "", [listener], () => MemberTable.OfFirst([]), sink, time, log);
        Task<PeerFrame> arrived = ReceiveFrameAsync();
        using Socket guest = await DialAsync(endpoint);
        await log.WaitForAsync("PeerConnected").WaitAsync(Deadline);
        await guest.SendAsync(Frame(), Deadline);
        await sink.Frames.WaitAsync(Deadline);

        time.Fire();

        network.Send(Guest, Word);
        network.Flush();
        (await arrived).ShouldBe(Word);
    }

    private static byte[] Frame()
    {
        var bytes = new ArrayBufferWriter<byte>();
        PeerFrameCodec.Write(bytes, Word);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>The guest's side of whichever connection brings a frame first.</summary>
    private async Task<PeerFrame> ReceiveFrameAsync()
    {
        List<Socket> accepted = [];
        var first = new TaskCompletionSource<PeerFrame>(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration late = Deadline.Register(() => first.TrySetCanceled());
        Task accepting = AcceptAsync();
        try
        {
            return await first.Task;
        }
        finally
        {
            _guestsPort.Stop();
            await accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (Socket socket in accepted) socket.Dispose();
        }

        async Task AcceptAsync()
        {
            while (true)
            {
                Socket socket = await _guestsPort.AcceptSocketAsync(Deadline);
                accepted.Add(socket);
                _ = WelcomeAsync(socket);
            }
        }

        async Task WelcomeAsync(Socket socket)
        {
            byte[] words = new byte[Handshake.HelloSize];
            if (!await PeerConnection.TryReadExactlyAsync(new NetworkStream(socket), words, Deadline)) return;
            Handshake.WriteReply(words, PeerVersions.Known.Newest, HandshakeVerdict.Welcome);
            await socket.SendAsync(words.AsMemory(0, Handshake.ReplySize), Deadline);
            await PeerConnection.ReadFramesAsync(new NetworkStream(socket), ArrivedAsync, _ => { }, Deadline);
        }

        ValueTask ArrivedAsync(PeerFrame frame, CancellationToken cancellationToken)
        {
            if (frame is not KeepAliveFrame) first.TrySetResult(frame);
            return ValueTask.CompletedTask;
        }
    }

    /// <summary>Connects as the guest does, and is welcome.</summary>
    private async Task<Socket> DialAsync(IPEndPoint endpoint)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(endpoint, Deadline);
        byte[] url = Encoding.UTF8.GetBytes($"http://{_guestsPort.LocalEndpoint}");
        byte[] hello = new byte[Handshake.HelloSize];
        new Handshake(PeerVersions.Known.Newest, Cluster, Guest, Self, (ushort)url.Length).Write(hello);
        await socket.SendAsync(hello, Deadline);
        await socket.SendAsync(url, Deadline);
        byte[] reply = new byte[Handshake.ReplySize];
        (await PeerConnection.TryReadExactlyAsync(new NetworkStream(socket), reply, Deadline)).ShouldBeTrue();
        Handshake.TryReadReply(reply, out _, out HandshakeVerdict verdict).ShouldBeTrue();
        verdict.ShouldBe(HandshakeVerdict.Welcome);
        return socket;
    }

    /// <summary>The system's time, of which each timer can fire once more, also when it is disposed of.</summary>
    private sealed class LateTimers : TimeProvider
    {
        private readonly System.Collections.Concurrent.ConcurrentQueue<Action> _callbacks = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _callbacks.Enqueue(() => callback(state));
            return base.CreateTimer(callback, state, dueTime, period);
        }

        public void Fire()
        {
            foreach (Action callback in _callbacks) callback();
        }
    }
}
