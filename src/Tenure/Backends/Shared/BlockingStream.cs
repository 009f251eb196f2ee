using System.Net;
using System.Net.Sockets;

namespace Tenure.Connections;

/// <summary>
/// A socket's stream whose asynchronous methods block and return completed tasks. Asynchronous sockets complete on the
/// thread pool. Over this stream, asynchronous code such as TLS stays on the calling thread, which must be one that
/// may block: see <see cref="ElectionRuntime.RunBlocking{T}"/>. Cancellation closes the connection.
/// </summary>
/// <param name="socket">A connected socket, which the stream owns.</param>
/// <param name="blocksWrites">If false, a write that does not fit into the socket's buffer completes on the thread pool.</param>
internal sealed class BlockingStream(Socket socket, bool blocksWrites = true) : NetworkStream(socket, ownsSocket: true)
{
    /// <summary>Connects on the calling thread. Cancellation closes the socket, but cannot interrupt a DNS query.</summary>
    public static void Connect(Socket socket, EndPoint server, CancellationToken cancellationToken, HostAddresses? addresses = null)
    {
        using CancellationTokenRegistration abort = cancellationToken.UnsafeRegister(_ => socket.Dispose(), null);
        try
        {
            if (addresses is null || server is not DnsEndPoint named || IPAddress.IsValid(named.Host)) socket.Connect(server);
            else socket.Connect(addresses.Order(Dns.GetHostAddresses(named.Host)), named.Port);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            // The blocking call appends the address to the message, and our messages already name the server.
            if (exception is SocketException failed) throw new SocketException((int)failed.SocketErrorCode);
            throw;
        }
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => new(Complete(
        () =>
        {
            // After an asynchronous write, a read that has to wait can be woken through the thread pool. Poll cannot.
            if (!blocksWrites) Socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
            return Read(buffer.Span);
        },
        cancellationToken));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!blocksWrites) return base.WriteAsync(buffer, cancellationToken);
        return new(Complete(
            () =>
            {
                Write(buffer.Span);
                return buffer.Length;
            },
            cancellationToken));
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    private Task<int> Complete(Func<int> operation, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration abort = cancellationToken.UnsafeRegister(_ => Dispose(), null);
        try
        {
            int count = operation();
            return cancellationToken.IsCancellationRequested ? Task.FromCanceled<int>(cancellationToken) : Task.FromResult(count);
        }
        catch (Exception exception) when (exception is IOException or SocketException or InvalidOperationException)
        {
            // While another thread disposes of the stream, it may say that it does not support reading or writing.
            Exception failure =
                exception is IOException or ObjectDisposedException ? exception : new IOException(exception.Message, exception);
            return cancellationToken.IsCancellationRequested
                ? Task.FromCanceled<int>(cancellationToken)
                : Task.FromException<int>(failure);
        }
    }
}
