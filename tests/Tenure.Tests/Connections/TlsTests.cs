using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Tenure.Certificates;
using Tenure.Connections;

namespace Tenure.Tests.Connections;

/// <summary>Whom a client trusts, and what it shows of itself: the same as a client written in Go.</summary>
public sealed class TlsTests : IDisposable
{
    private readonly TestAuthority _root = new("root");
    private readonly TestAuthority _between;

    public TlsTests() => _between = new TestAuthority("between", _root);

    public void Dispose()
    {
        _root.Dispose();
        _between.Dispose();
    }

    [Fact]
    public async Task A_root_is_trusted() => await ConnectAsync(trusted: _root.Pem, _root.Issue("server"));

    [Fact]
    public async Task An_intermediate_authority_is_trusted_where_its_root_is_not_known() =>
        await ConnectAsync(trusted: _between.Pem, _between.Issue("server"));

    /// <summary>Its root says nothing about it here, though the framework finds it.</summary>
    [Fact]
    public async Task An_intermediate_authority_is_trusted_where_its_root_has_expired()
    {
        using TestAuthority former = new("former", isExpired: true), between = new("between", signedBy: former);
        await ConnectAsync(trusted: between.Pem + "\n" + former.Pem, between.Issue("server"));
    }

    [Fact]
    public async Task What_has_expired_is_refused_up_to_the_trusted_authority()
    {
        using TestAuthority former = new("former", isExpired: true), between =
            new("between", signedBy: former), expired = new("expired", signedBy: former, isExpired: true);
        foreach ((TestAuthority trusted, (string, string) server) in new[]
        {
            (between, between.IssueExpired("server")), (expired, expired.Issue("server")),
        })
        {
            AuthenticationException refused =
                await Should.ThrowAsync<AuthenticationException>(ConnectAsync(trusted.Pem + "\n" + former.Pem, server));
            refused.GetBaseException().Message.ShouldStartWith("the server's certificate, of 'CN=server', is not valid: ");
        }
    }

    /// <summary>
    /// The server sends a false root too, with which the framework finds the trusted authority's own signature false
    /// before it comes to the server's.
    /// </summary>
    [Fact]
    public async Task An_untrusted_certificate_is_refused_also_beneath_a_false_signature_of_the_trusted_authority()
    {
        using TestAuthority other =
            new("other"), strangersRoot = new("root", signedBy: other), stranger = new("between", signedBy: strangersRoot);
        (string certificate, string key) = stranger.Issue("server");
        (string, string) server = (string.Join('\n', certificate, stranger.Pem, strangersRoot.Pem, other.Pem), key);
        AuthenticationException refused = await Should.ThrowAsync<AuthenticationException>(ConnectAsync(trusted: _between.Pem, server));
        refused.GetBaseException().Message.ShouldBe(
            "the server's certificate, of 'CN=server', is not valid: the key of 'CN=between' that has signed it is not trusted");
    }

    /// <summary>A certificate may name an address where its issuer's is to be had, and whoever listens there may never respond.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_certificate_is_fetched_from_elsewhere(bool isSomebodyTrusted) =>
        Tls.Options(
            isSomebodyTrusted ? CertificateChains.Read(_root.Pem) : null,
            own: null).CertificateChainPolicy!.DisableCertificateDownloads.ShouldBeTrue();

    [Theory]
    [InlineData("")]
    [InlineData("HTTP/1.1 400 Bad Request\r\n\r\n")]
    public async Task A_server_that_speaks_no_TLS_is_suspected_of_it(string answer)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using TcpClient caller = new();
        await caller.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using TcpClient accepted = await listener.AcceptTcpClientAsync();
        await using SslStream clientSide = new(caller.GetStream());
        Task greeting = clientSide.AuthenticateAsClientAsync("localhost");
        await accepted.GetStream().ReadAtLeastAsync(new byte[4096], 5 + 38);
        await accepted.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes(answer));
        accepted.Client.Shutdown(SocketShutdown.Send);

        Reason.Of((await greeting.ShouldThrowAsync<Exception>())!).ShouldEndWith("; the server may not speak TLS");
    }

    [Fact]
    public void A_key_that_the_framework_cannot_use_is_refused_by_name()
    {
        PublicKey key = new(new Oid("1.3.101.112"), null, new AsnEncodedData(new byte[32]));
        CertificateRequest request = new(new X500DistinguishedName("CN=client"), key, HashAlgorithmName.SHA256);
        using ECDsa signer = ECDsa.Create();
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 client =
            request.Create(request.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), now, now.AddDays(1), [1]);

        Should.Throw<CryptographicException>(() => OwnCertificate.Read(client.ExportCertificatePem(), "")).Message
            .ShouldBe(".NET cannot use Ed25519 or Ed448 keys; use an RSA or ECDSA key");
    }

    [Fact]
    public async Task The_servers_own_certificate_may_be_what_is_trusted()
    {
        (string Certificate, string Key) server = _between.Issue("server");
        await ConnectAsync(trusted: server.Certificate, server);
    }

    [Fact]
    public async Task An_untrusted_certificate_with_the_name_of_a_trusted_authority_is_refused_by_name()
    {
        using TestAuthority stranger = new("between");
        AuthenticationException refused =
            await Should.ThrowAsync<AuthenticationException>(ConnectAsync(trusted: _between.Pem, stranger.Issue("server")));
        refused.GetBaseException().Message.ShouldStartWith("the server's certificate, of 'CN=server', is ");
    }

    [Fact]
    public async Task An_untrusted_certificate_is_refused_by_name()
    {
        using TestAuthority stranger = new("stranger");
        AuthenticationException refused =
            await Should.ThrowAsync<AuthenticationException>(ConnectAsync(trusted: _root.Pem, stranger.Issue("server")));
        refused.GetBaseException().Message
            .ShouldBe("the server's certificate, of 'CN=server', has the issuer 'CN=stranger', which is not trusted");
    }

    [Fact]
    public async Task A_certificate_for_another_name_is_refused()
    {
        AuthenticationException refused = await Should.ThrowAsync<AuthenticationException>(
            ConnectAsync(_root.Pem, _root.Issue("server"), called: "elsewhere"));
        refused.GetBaseException().Message.ShouldBe("the server's certificate, of 'CN=server', is not valid for this host name");
    }

    [Fact]
    public async Task The_whole_chain_is_shown_to_a_server_that_knows_only_the_root()
    {
        (string certificate, string key) = _between.Issue("client");
        using OwnCertificate client = OwnCertificate.Read(certificate + "\n" + _between.Pem, key);
        (await ConnectAsync(_root.Pem, _root.Issue("server"), client: client)).ShouldBe(["CN=client", "CN=between", "CN=root"]);
    }

    /// <returns>The chain of the client's certificate, as a server sees it that knows only the root.</returns>
    private async Task<string[]> ConnectAsync(
        string trusted, (string Certificate, string Key) server, string called = "localhost", OwnCertificate? client = null)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using TcpClient caller = new();
        await caller.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using TcpClient accepted = await listener.AcceptTcpClientAsync();

        string[] seen = [];
        using OwnCertificate own = OwnCertificate.Read(server.Certificate, server.Key);
        await using SslStream serverSide = new(accepted.GetStream());
        Task serving = serverSide.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = own.Context,
            ClientCertificateRequired = client is not null,
            CertificateChainPolicy = RootOnly(),
            RemoteCertificateValidationCallback = (_, _, chain, errors) =>
            {
                seen = chain is null ? [] : [.. chain.ChainElements.Select(element => element.Certificate.Subject)];
                return client is null || errors == SslPolicyErrors.None;
            },
        });

        SslClientAuthenticationOptions options = Tls.Options(CertificateChains.Read(trusted), client);
        options.TargetHost = called;
        await using (SslStream clientSide = new(caller.GetStream()))
        {
            await clientSide.AuthenticateAsClientAsync(options);
            await serving;
        }

        return seen;
    }

    private X509ChainPolicy RootOnly()
    {
        X509ChainPolicy policy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.Add(X509Certificate2.CreateFromPem(_root.Pem));
        return policy;
    }
}
