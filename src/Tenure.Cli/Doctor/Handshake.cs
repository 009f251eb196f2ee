using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Tenure.Connections;

namespace Tenure.Cli.Doctor;

/// <summary>Reads the certificates that a server presents. Nothing is sent after the handshake, so they need not be valid.</summary>
internal static class Handshake
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns no certificate if the URL has no TLS, or if the server does not get that far.</summary>
    /// <param name="own">What to present if the server requests a certificate.</param>
    public static async Task<IReadOnlyList<X509Certificate2>> CertificatesAsync(
        string url, SslStreamCertificateContext? own, CancellationToken cancellationToken)
    {
        List<X509Certificate2> presented = [];
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? server) || server.Scheme != Uri.UriSchemeHttps) return presented;
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Timeout);
        SslClientAuthenticationOptions options = Tls.Options(trusted: [], own: null);
        (options.TargetHost, options.ClientCertificateContext, options.AllowTlsResume) = (server.IdnHost, own, false);
        options.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
        {
            IEnumerable<X509Certificate?> all = [certificate, .. chain?.ChainPolicy.ExtraStore ?? []];
            presented.AddRange(all.OfType<X509Certificate>().Select(one => X509CertificateLoader.LoadCertificate(one.GetRawCertData())));
            return presented.Count > 0;
        };
        try
        {
            using TcpClient connection = new();
            await connection.ConnectAsync(server.IdnHost, server.Port, deadline.Token);
            await using SslStream stream = new(connection.GetStream());
            await stream.AuthenticateAsClientAsync(options, deadline.Token);
        }
        catch (Exception exception)
            when (exception is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            // A server that refuses this client may have presented its certificates before.
        }

        return presented;
    }
}
