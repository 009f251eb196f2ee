using System.Net;
using System.Net.Sockets;

namespace Tenure.Connections;

/// <summary>Connects an HTTP handler through a socket of the caller's choice.</summary>
internal static class SocketStream
{
    public static Socket Tcp() => new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    /// <summary>The stream owns the socket. After a failure, the socket is closed.</summary>
    public static async ValueTask<Stream> ConnectAsync(
        Socket socket, EndPoint server, HostAddresses addresses, CancellationToken cancellationToken)
    {
        try
        {
            await (server is DnsEndPoint { Host: var host, Port: var port }
                ? socket.ConnectAsync(addresses.Order(await Dns.GetHostAddressesAsync(host, cancellationToken)), port, cancellationToken)
                : socket.ConnectAsync(server, cancellationToken));
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
