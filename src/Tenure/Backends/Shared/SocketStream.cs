using System.Net;
using System.Net.Sockets;

namespace Tenure.Connections;

/// <summary>Connects an HTTP handler through a socket of the caller's choice.</summary>
internal static class SocketStream
{
    /// <summary>The stream owns the socket. After a failure, the socket is closed.</summary>
    public static async ValueTask<Stream> ConnectAsync(Socket socket, EndPoint server, CancellationToken cancellationToken)
    {
        try
        {
            await socket.ConnectAsync(server, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
