using System.Net.Sockets;

namespace Tenure.Local;

/// <summary>
/// A socket in the directory that shows whether the process of a claim still lives. The process listens on it until it
/// ends, and waiting candidates stay connected to it. When the process ends for any reason, the kernel closes the
/// socket, and the waiting candidates notice at once. Child processes do not inherit the socket. The socket also shows
/// each waiting candidate its place in the queue, so that they do not all try to lead at the same moment.
/// </summary>
internal sealed class LivenessSocket : IDisposable
{
    private readonly CancellationTokenSource _over = new();
    private readonly Socket _listener;
    private readonly string _path;
    private readonly ElectionRuntime _runtime;
    private int _waiting;

    private LivenessSocket(Socket listener, string path, ElectionRuntime runtime)
    {
        _listener = listener;
        _path = path;
        _runtime = runtime;
    }

    public static LivenessSocket Light(string path, ElectionRuntime runtime)
    {
        Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            listener.Bind(new UnixDomainSocketEndPoint(path));
            listener.Listen();
        }
        catch
        {
            listener.Dispose();
            throw;
        }

        LivenessSocket liveness = new(listener, path, runtime);
        _ = runtime.Run(liveness.WelcomeAsync);
        return liveness;
    }

    /// <summary>
    /// Closes the socket, which all connected candidates notice at once. The name is removed first. Otherwise a
    /// candidate could find a socket that refuses it, although the process still lives.
    /// </summary>
    public void Dispose()
    {
        try
        {
            File.Delete(_path);
        }
        catch (DirectoryNotFoundException)
        {
            // Somebody has deleted the directory.
        }
        finally
        {
            _listener.Dispose();
            _ = _runtime.CancelAsync(_over);
        }
    }

    private async Task WelcomeAsync()
    {
        Backoff backoff = new(_runtime);
        while (!_over.IsCancellationRequested)
        {
            try
            {
                Socket waiting = await _listener.AcceptAsync(_over.Token);
                _ = _runtime.Run(() => AccompanyAsync(waiting));
                backoff.Reset();
            }
            catch (Exception exception) when (exception is SocketException or ObjectDisposedException or OperationCanceledException)
            {
                // If the process has too many open files, the waiting candidates get no response. They still notice when
                // the process ends.
                if (!_over.IsCancellationRequested) await backoff.PauseAsync(CancellationToken.None);
            }
        }
    }

    /// <summary>Sends a waiting candidate its place, and keeps the connection open until one side closes it.</summary>
    private async Task AccompanyAsync(Socket waiting)
    {
        using Socket closed = waiting;
        byte[] message = new byte[1];
        try
        {
            if (await waiting.ReceiveAsync(message, _over.Token) == 0) return;
            message[0] = (byte)Math.Min(Interlocked.Increment(ref _waiting), byte.MaxValue);
            try
            {
                await waiting.SendAsync(message, _over.Token);
                await waiting.ReceiveAsync(message, _over.Token);
            }
            finally
            {
                Interlocked.Decrement(ref _waiting);
            }
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // Either the waiting candidate or the socket has gone.
        }
    }
}
