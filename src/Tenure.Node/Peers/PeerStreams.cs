using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Node.Tls;

namespace Tenure.Node.Peers;

/// <summary>Turns sockets between members into streams, which TLS protects where a member's URL says https.</summary>
/// <param name="tls">The certificates for connections in both directions.</param>
/// <param name="isListeningWithTls">Whether other members must use TLS to reach this one.</param>
/// <param name="sockets">How to wait for the sockets; by default on the thread pool.</param>
internal class PeerStreams(TlsPort tls, bool isListeningWithTls, PeerSockets? sockets = null)
{
    /// <summary>A member without certificates. It can still connect to a member whose certificate the system trusts.</summary>
    public static PeerStreams Plain { get; } = new(NoCertificates, isListeningWithTls: false);

    protected static TlsPort NoCertificates => new(new TlsSettings(), NullLogger.Instance);

    public PeerSockets Sockets { get; } = sockets ?? PeerSockets.Asynchronous;

    /// <summary>Null if the client port has no TLS.</summary>
    public MemberCheck? MemberCheck { get; init; }

    public PeerStreams With(PeerSockets other) => new(tls, isListeningWithTls, other) { MemberCheck = MemberCheck };

    /// <summary>The stream of a connection that somebody has opened to this member.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The other side does not speak TLS, or its
    /// certificate is refused.</exception>
    public virtual async Task<Stream> AcceptAsync(Socket socket, CancellationToken cancellationToken)
    {
        NetworkStream plain = Sockets.Open(socket);
        return isListeningWithTls
            ? await SecureAsync(plain, stream => stream.AuthenticateAsServerAsync(tls.ForCaller(), cancellationToken))
            : plain;
    }

    /// <summary>The stream of a connection that this member has opened.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The other side does not speak TLS, or its
    /// certificate is refused.</exception>
    public virtual async Task<Stream> ConnectAsync(Socket socket, string host, bool isSecure, CancellationToken cancellationToken)
    {
        NetworkStream plain = Sockets.Open(socket);
        return isSecure ? await SecureAsync(
            plain,
            stream => stream.AuthenticateAsClientAsync(tls.ForServer(NameInCertificate(host)), cancellationToken)) : plain;
    }

    /// <summary>A certificate has an address without brackets and without a zone.</summary>
    public static string NameInCertificate(string host) =>
        IPEndPoints.ParseHost(host) is { } address ? $"{new IPAddress(address.GetAddressBytes())}" : host;

    protected static async Task<Stream> SecureAsync(NetworkStream plain, Func<SslStream, Task> handshake)
    {
        SslStream secure = new(plain, leaveInnerStreamOpen: false);
        try
        {
            await handshake(secure);
            return secure;
        }
        catch
        {
            await secure.DisposeAsync();
            throw;
        }
    }
}
