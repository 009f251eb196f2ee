using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Tenure.Node.Peers;
using Tenure.Node.Tls;

namespace Tenure.Embedded;

/// <summary>
/// The connections of an embedded member. While a deployment introduces or replaces credentials, a member has several
/// ways to connect. It accepts each of them, and tries them in turn for each peer.
/// </summary>
internal sealed class MemberStreams : PeerStreams, IDisposable
{
    private const byte TlsHandshake = 22;

    /// <summary>With this many peers' addresses, the ways of all are forgotten.</summary>
    private const int MaxAddresses = 256;

    private readonly TlsPort? _certificates;
    private readonly SharedSecret[] _secrets;

    /// <summary>The ways with TLS, best first. Each gets the peer's host.</summary>
    private readonly Func<string, SslClientAuthenticationOptions>[] _ways;

    private readonly ConcurrentDictionary<EndPoint, int> _nextWay = [];
    private readonly Lock _gate = new();
    private readonly List<Socket> _plain = [];

    /// <exception cref="TlsFileException">A certificate's file cannot be used.</exception>
    public MemberStreams(EmbeddedOptions options, bool allowsPlain, ILogger logger)
        : base(NoCertificates, isListeningWithTls: false, new BlockingPeerSockets())
    {
        TlsSettings files = new()
        {
            CertificateFile = options.CertificateFile,
            KeyFile = options.KeyFile,
            TrustedCaFile = options.TrustedCaFile,
            NeedsCertificate = true,
        };
        _certificates = options.HasCertificate ? new TlsPort(files, logger) : null;
        _secrets = [.. options.Secrets.Select(secret => new SharedSecret(secret))];
        _ways = [.. _secrets.Select(secret => (Func<string, SslClientAuthenticationOptions>)(_ => secret.ForServer()))];
        if (_certificates is not null) _ways = [host => _certificates.ForServer(NameInCertificate(host)), .. _ways];
        AllowsPlain = allowsPlain;
    }

    /// <summary>Whether connections without TLS are accepted and tried.</summary>
    public bool AllowsPlain { get; private set; }

    /// <summary>The URLs of the peers. An authority may also sign for other services, so a caller must have one of these hosts.</summary>
    public Func<IEnumerable<string>> KnownUrls { private get; set; } = () => [];

    public IEnumerable<CertificateInUse> Certificates => _certificates?.Certificates("").Select(used => used with
    {
        Setting = used.Setting == "cert-file" ? nameof(EmbeddedOptions.CertificateFile) : nameof(EmbeddedOptions.TrustedCaFile),
    }) ?? [];

    /// <summary>Ends all connections without TLS, and opens no further one.</summary>
    public void RefusePlain()
    {
        lock (_gate)
        {
            AllowsPlain = false;
            foreach (Socket socket in _plain) socket.Dispose();
            _plain.Clear();
        }
    }

    public void TryNextWay(EndPoint peer) => _nextWay.AddOrUpdate(peer, 1, (_, way) => (way + 1) % (_ways.Length + 1));

    public void Dispose()
    {
        foreach (SharedSecret secret in _secrets) secret.Dispose();
    }

    public override async Task<Stream> AcceptAsync(Socket socket, CancellationToken cancellationToken)
    {
        if (!BeginsWithTls(socket, cancellationToken)) return OpenPlain(socket);
        TlsPort? authority = null;
        return await SecureAsync(Sockets.Open(socket), async stream =>
        {
            await stream.AuthenticateAsServerAsync((_, hello, _, _) => new(Choose(hello.ServerName)), state: null, cancellationToken);
            if (authority is not null) ThrowUnlessOfPeer(authority, (X509Certificate2)stream.RemoteCertificate!);
        });

        SslServerAuthenticationOptions Choose(string host) => host.EndsWith(SharedSecret.HostSuffix, StringComparison.Ordinal)
            ? Array.Find(_secrets, secret => secret.Host == host)?.ForCaller()
                ?? throw new AuthenticationException($"it uses a Secret that this member {(_secrets is [] ? "lacks" : "does not know")}")
            : (authority = _certificates)?.ForCaller() ?? throw new AuthenticationException("this member has no CertificateFile");
    }

    public override async Task<Stream> ConnectAsync(Socket socket, string host, bool isSecure, CancellationToken cancellationToken)
    {
        EndPoint peer = socket.RemoteEndPoint!;
        if (_nextWay.Count >= MaxAddresses) _nextWay.Clear();
        int way = _nextWay.GetValueOrDefault(peer) % Math.Max(_ways.Length + (AllowsPlain ? 1 : 0), 1);
        bool isKept = false;
        try
        {
            // A connection without TLS does not keep its turn, because the peer may get its credentials at any time.
            if (way == _ways.Length) return OpenPlain(socket);
            Stream secure = await SecureAsync(
                Sockets.Open(socket), stream => stream.AuthenticateAsClientAsync(_ways[way](host), cancellationToken));
            isKept = true;
            return secure;
        }
        finally
        {
            if (!isKept) _nextWay[peer] = way + 1;
        }
    }

    private static bool BeginsWithTls(Socket socket, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration abort = cancellationToken.UnsafeRegister(_ => socket.Dispose(), null);
        Span<byte> first = stackalloc byte[1];
        // A probe of the port sends nothing, and is worth no warning.
        return socket.Receive(first, SocketFlags.Peek) == 1 ? first[0] == TlsHandshake : throw new EndOfStreamException();
    }

    private NetworkStream OpenPlain(Socket socket)
    {
        lock (_gate)
        {
            if (!AllowsPlain)
                throw new AuthenticationException(
                    _ways is [] ? "this member needs a Secret before others can join" : "it has neither the Secret nor a certificate");
            _plain.RemoveAll(other => other.SafeHandle.IsClosed);
            _plain.Add(socket);
            return Sockets.Open(socket);
        }
    }

    private void ThrowUnlessOfPeer(TlsPort authority, X509Certificate2 shown)
    {
        if (!KnownUrls().Any(url => authority.IsOfMemberAt(shown, NameInCertificate(PeerAddress.HostOf(new Uri(url))))))
            throw new AuthenticationException($"the certificate of '{OneLine.Of(shown.Subject)}' is not valid for any host in Peers");
    }
}
