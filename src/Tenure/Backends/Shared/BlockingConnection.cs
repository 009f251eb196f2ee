using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Tenure.Connections;

/// <summary>A connection with blocking I/O that never needs the thread pool, as for a <see cref="StarvationFallback"/>.</summary>
internal sealed class BlockingConnection : IDisposable
{
    private readonly Socket _socket;
    private readonly CancellationTokenRegistration _abort;

    /// <param name="server">A host and port, or a Unix socket.</param>
    /// <param name="cancellationToken">Closes the connection, which ends every call that blocks on it.</param>
    public BlockingConnection(EndPoint server, CancellationToken cancellationToken, HostAddresses? addresses = null)
    {
        _socket = server is UnixDomainSocketEndPoint
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            BlockingStream.Connect(_socket, server, cancellationToken, addresses);
            Stream = new NetworkStream(_socket, ownsSocket: true);
        }
        catch
        {
            _socket.Dispose();
            throw;
        }

        _abort = cancellationToken.UnsafeRegister(_ => _socket.Dispose(), null);
    }

    public Socket Socket => _socket;

    public Stream Stream { get; private set; }

    public static DnsEndPoint EndPointOf(Uri url) => new(url.IdnHost, url.Port);

    /// <summary>Starts TLS, with the same certificates and checks as the usual client.</summary>
    public void Secure(SslClientAuthenticationOptions security, string host, SslApplicationProtocol protocol)
    {
        SslStream secure = new(Stream);
        Stream = secure;
        SslClientAuthenticationOptions options = Tls.ForHost(security, host);
        options.ApplicationProtocols = [protocol];
        secure.AuthenticateAsClient(options);
    }

    public void Dispose()
    {
        _abort.Dispose();
        Stream.Dispose();
    }
}
