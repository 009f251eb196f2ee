using System.Net.Sockets;

namespace Tenure.Local;

/// <summary>
/// A connection to the liveness socket of a claim. Only a socket that refuses connections proves that the claim's process has
/// ended.
/// </summary>
internal sealed class LivenessProbe : IDisposable
{
    private static readonly Task Never = new TaskCompletionSource().Task;

    private readonly Socket _socket;
    private Task _end = Never;
    private int _place;

    private LivenessProbe(Socket socket) => _socket = socket;

    /// <summary>The length of the queue when this candidate joined, including itself; 0 if the socket has not sent it.</summary>
    public int Place => Volatile.Read(ref _place);

    /// <summary>
    /// Connects to a liveness socket. Returns null if the socket refuses, which means that its process has ended. If the socket
    /// does not exist or cannot be reached for another reason, that proves nothing, and the lease decides.
    /// </summary>
    /// <param name="path">The socket's path.</param>
    /// <param name="joinsQueue">Whether to join the queue.</param>
    /// <param name="cancellationToken">Stops the attempt.</param>
    public static async Task<LivenessProbe?> TryReachAsync(string path, bool joinsQueue, CancellationToken cancellationToken)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using SocketAsyncEventArgs connection = new() { RemoteEndPoint = new UnixDomainSocketEndPoint(path) };
        SocketError error = await CompleteAsync(connection, socket.ConnectAsync);
        bool hasExited = IsRefusedBySocket(error, path) && !(OperatingSystem.IsMacOS() && await IsOpenAsync(path));
        if (hasExited || cancellationToken.IsCancellationRequested)
        {
            socket.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }

        LivenessProbe snapshot = new(socket);
        if (error == SocketError.Success) snapshot._end = snapshot.WatchAsync(joinsQueue);
        return snapshot;
    }

    /// <summary>Windows also reports a refusal if somebody has deleted the socket's file, and its process may still lead.</summary>
    public static bool IsRefusedBySocket(SocketError error, string path) => error == SocketError.ConnectionRefused && File.Exists(path);

    /// <summary>
    /// Whether a process still has this socket open. macOS also refuses a connection when the listen queue is
    /// full, as that of a paused leader may be. But the kernel compares the types of the two sockets before it checks
    /// the queue, so a datagram socket gets a different error from an open socket than from an abandoned one.
    /// </summary>
    public static async Task<bool> IsOpenAsync(string path)
    {
        using Socket probe = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        using SocketAsyncEventArgs connection = new() { RemoteEndPoint = new UnixDomainSocketEndPoint(path) };
        return await CompleteAsync(connection, probe.ConnectAsync) == SocketError.ProtocolType;
    }

    /// <summary>Returns true when the connection has ended, and false if that takes longer than the given time.</summary>
    public async Task<bool> HasEndedAsync(TimeSpan maxWait, ElectionRuntime runtime, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task late = runtime.DelayAsync(maxWait.RoundUpToMilliseconds(), over.Token);
        bool hasEnded = await HasEndedAsync(late, cancellationToken);
        await runtime.CancelAsync(over);
        return hasEnded;
    }

    /// <summary>Returns true when the connection has ended, and false if the other task completes first.</summary>
    public async Task<bool> HasEndedAsync(Task first, CancellationToken cancellationToken)
    {
        await Task.WhenAny(_end, first).WaitAsync(cancellationToken);
        cancellationToken.ThrowIfCancellationRequested(); // The other task may have ended because of the cancellation.
        return _end.IsCompleted;
    }

    public void Dispose() => _socket.Dispose();

    private async Task WatchAsync(bool joinsQueue)
    {
        using SocketAsyncEventArgs message = new();
        message.SetBuffer(new byte[1]);
        try
        {
            if (joinsQueue && await CompleteAsync(message, _socket.SendAsync) != SocketError.Success) return;
            while (await CompleteAsync(message, _socket.ReceiveAsync) == SocketError.Success && message.BytesTransferred > 0)
                Volatile.Write(ref _place, message.MemoryBuffer.Span[0]);
        }
        catch (ObjectDisposedException)
        {
            // The caller no longer waits.
        }
    }

    /// <summary>
    /// Runs a socket operation and returns its error as a value. Refused and broken connections are normal here, and
    /// the first exception in a process is slow.
    /// </summary>
    private static async Task<SocketError> CompleteAsync(SocketAsyncEventArgs operation, Func<SocketAsyncEventArgs, bool> begin)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        EventHandler<SocketAsyncEventArgs> completed = (_, _) => done.SetResult();
        operation.Completed += completed;
        if (begin(operation)) await done.Task;
        operation.Completed -= completed;
        return operation.SocketError;
    }
}
