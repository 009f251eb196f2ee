using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Tenure.Server.Connections;

/// <summary>
/// How the server notices a client that has disappeared without closing its connection, so that its watches can be
/// freed. HTTP/2 has pings for this. Connections with HTTP/1.1 rely on TCP keep-alive.
/// </summary>
/// <param name="Interval">The silence after which the server sends a ping.</param>
/// <param name="Timeout">How long it then waits for a response.</param>
internal sealed record ClientKeepAlive(TimeSpan Interval, TimeSpan Timeout)
{
    /// <summary>The limits of Linux.</summary>
    private const int MaxIdleSeconds = 32_767, MaxProbes = 127;

    public static ClientKeepAlive Default { get; } = new(TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(20));

    /// <summary>Enables TCP keep-alive on each connection, because its protocol is not known yet.</summary>
    public ConnectionDelegate Wrap(ConnectionDelegate next) => connection =>
    {
        if (connection.Features.Get<IConnectionSocketFeature>() is { } tcp) Enable(tcp.Socket);
        return next(connection);
    };

    /// <summary>After the interval, the kernel sends a probe each second.</summary>
    private void Enable(Socket socket)
    {
        int idleSeconds = (int)Math.Clamp(Interval.TotalSeconds, 1, MaxIdleSeconds);
        int probes = (int)Math.Clamp(Timeout.TotalSeconds, 1, MaxProbes);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, idleSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, probes);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection has already ended, or the system lacks an option. Neither is a reason to fail here.
        }
    }
}
