using System.Net;
using System.Net.Sockets;
using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>
/// A connection that a peer has opened. It brings frames. This end responds to them with one byte per tick, and closes the
/// connection when it is dead. Replacing it is up to the peer.
/// </summary>
internal sealed class IncomingConnection(NodeId peer, EndPoint? remote, Socket socket, Stream stream, PeerContext context)
    : PeerLink(socket, stream)
{
    private static readonly byte[] Response = [0];

    private readonly TaskCompletionSource _ended = new();
    private volatile bool _isSilent;

    public NodeId Peer => peer;

    /// <summary>Completes when the last frame was read.</summary>
    public Task Ended => _ended.Task;

    public bool IsSilent => _isSilent;

    /// <summary>Passes on every frame except keep-alives, until the connection ends.</summary>
    /// <inheritdoc cref="PeerConnection.ReadFramesAsync" path="/param"/>
    public async Task ReadAsync(
        Func<PeerFrame, CancellationToken, ValueTask> arrived, Action<long> allArrived, CancellationToken cancellationToken)
    {
        _ = context.Sockets.Start(MonitorAsync);
        try
        {
            await PeerConnection.ReadFramesAsync(
                Stream,
                (frame, token) => frame is KeepAliveFrame ? ValueTask.CompletedTask : arrived(frame, token),
                bytes =>
                {
                    MarkRead();
                    allArrived(bytes);
                },
                cancellationToken);
        }
        finally
        {
            _ended.SetResult();
        }
    }

    private async Task MonitorAsync()
    {
        var liveness = new ConnectionLiveness(context.ElectionTimeout);
        while (await Task.WhenAny(Ended, Task.Delay(ConnectionLiveness.Interval, context.Time)) != Ended)
        {
            ConnectionHealth health = liveness.Tick(HasReceived());
            _isSilent = health != ConnectionHealth.Alive;
            if (health == ConnectionHealth.Dead)
            {
                LogMessages.SilentConnectionClosed(context.Logger, peer, remote, (long)liveness.Silence.TotalMilliseconds);
                Abort();
                return;
            }

            if (liveness.ShouldRespond) await RespondAsync();
        }
    }

    private async Task RespondAsync()
    {
        try
        {
            await Stream.WriteAsync(Response);
        }
        catch (Exception exception) when (IsEnd(exception))
        {
            // The reader finds the end too, after the frames that have already arrived.
        }
    }
}
