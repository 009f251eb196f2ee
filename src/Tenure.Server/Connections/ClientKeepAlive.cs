using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Tenure.Node.Peers;

namespace Tenure.Server.Connections;

/// <summary>
/// How the server notices a client that has disappeared without closing its connection, so that its watches can be
/// freed. HTTP/2 has pings for this. Connections with HTTP/1.1 rely on TCP keep-alive.
/// </summary>
/// <param name="Interval">The silence after which the server sends a ping.</param>
/// <param name="Timeout">How long it then waits for a response.</param>
internal sealed record ClientKeepAlive(TimeSpan Interval, TimeSpan Timeout)
{
    public static ClientKeepAlive Default { get; } = new(TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(20));

    /// <summary>Enables TCP keep-alive on each connection, because its protocol is not known yet.</summary>
    public ConnectionDelegate Wrap(ConnectionDelegate next) => connection =>
    {
        if (connection.Features.Get<IConnectionSocketFeature>() is { } tcp)
            TcpKeepAlive.Enable(tcp.Socket, Interval, Timeout, limitsWrites: false);
        return next(connection);
    };
}
