using System.Net;
using System.Net.Sockets;
using Tenure.Connections;
using Tenure.Node.Peers;

namespace Tenure.Embedded;

/// <summary>
/// Gives the listener and each connection between members a thread of its own. So heartbeats and their responses pass,
/// and lost connections are opened again, while the user's work or the calls of clients starve the thread pool. A frame
/// also reaches the loop on the first thread that it wakes (ADR 40).
/// </summary>
internal sealed class BlockingPeerSockets : PeerSockets
{
    /// <summary>The loop also continues on such a thread after a pause.</summary>
    public override Task Start(Func<Task> loop) =>
        Task.Factory.StartNew(loop, CancellationToken.None, TaskCreationOptions.DenyChildAttach, DedicatedScheduler.Blocking).Unwrap();

    public override TimeProvider TimersOf(TimeProvider time) => ElectionRuntime.Of(time).Time;

    public override ValueTask<Socket> AcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration abort = cancellationToken.UnsafeRegister(_ => listener.Dispose(), null);
        return new(listener.Accept());
    }

    public override ValueTask ConnectAsync(Socket socket, EndPoint peer, CancellationToken cancellationToken)
    {
        BlockingStream.Connect(socket, peer, cancellationToken);
        return ValueTask.CompletedTask;
    }

    public override NetworkStream Open(Socket socket) => new BlockingStream(socket, blocksWrites: false);
}
