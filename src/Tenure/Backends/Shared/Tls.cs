using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Tenure.Certificates;

namespace Tenure.Connections;

/// <summary>
/// How all backends check a server's certificate and present their own. The rules are those of the clients for etcd,
/// Kubernetes and Consul, which are written in Go.
/// </summary>
internal static class Tls
{
    /// <summary>Creates the TLS options of a connection.</summary>
    /// <param name="trusted">The trusted certificates. A chain is accepted when it reaches one of them, even if that
    /// one is not a root. Null means the system's trusted certificates.</param>
    /// <param name="own">The client's own certificate, or null.</param>
    /// <param name="reload">Replaces <paramref name="trusted"/> in each handshake.</param>
    public static SslClientAuthenticationOptions Options(
        X509Certificate2Collection? trusted, OwnCertificate? own, Func<X509Certificate2Collection?>? reload = null)
    {
        SslClientAuthenticationOptions options = new()
        {
            ClientCertificateContext = own?.Context,
            CertificateChainPolicy = CertificateChains.Policy(trusted),
        };
        if (trusted is not null || reload is not null)
            options.RemoteCertificateValidationCallback = (stream, certificate, chain, errors) => CertificateChains
                .Verify(TlsRole.Server, ((SslStream)stream).TargetHostName, certificate, chain, errors, reload?.Invoke() ?? trusted)
                .Count > 0;
        return options;
    }

    /// <summary>Copies what <see cref="Options"/> has set, for a connection to this host.</summary>
    public static SslClientAuthenticationOptions ForHost(SslClientAuthenticationOptions security, string host) => new()
    {
        TargetHost = host,
        ClientCertificateContext = security.ClientCertificateContext,
        CertificateChainPolicy = security.CertificateChainPolicy,
        RemoteCertificateValidationCallback = security.RemoteCertificateValidationCallback,
    };
}
