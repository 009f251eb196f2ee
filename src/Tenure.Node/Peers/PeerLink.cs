using System.Net.Sockets;

namespace Tenure.Node.Peers;

/// <summary>One end of an open connection between members, after its handshake.</summary>
/// <param name="stream">Owns the socket.</param>
internal abstract class PeerLink(Socket socket, Stream stream)
{
    /// <summary>The handshake counts for the first tick.</summary>
    private int _hasRead = 1;

    protected Stream Stream => stream;

    /// <summary>
    /// Whether bytes have arrived since the last call. Unread ones count: if this process is too busy to read, or applies
    /// back-pressure, that is no failure of the connection.
    /// </summary>
    public bool HasReceived()
    {
        try
        {
            return Interlocked.Exchange(ref _hasRead, 0) == 1 || socket.Available > 0;
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Ends the connection, and with it the reads and writes that wait.</summary>
    public void Close() => stream.Dispose();

    /// <summary>Resets the connection. After a normal close, the kernel would retransmit stale frames for minutes.</summary>
    public void Abort()
    {
        socket.Close(timeout: 0);
        Close();
    }

    protected static bool IsEnd(Exception exception) => exception is IOException or OperationCanceledException or ObjectDisposedException;

    protected void MarkRead() => Volatile.Write(ref _hasRead, 1);
}
