using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Tenure.Node.Tls;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Serve;

/// <summary>Two ends of a connection, with certificates in files.</summary>
public sealed class TlsPortTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly TestAuthority _root = new("root");
    private readonly TestAuthority _between;
    private readonly LineLog _warnings = new();

    public TlsPortTests()
    {
        _between = new TestAuthority("between", _root);
        Write("root.pem", _root.Pem);
        Write("between.pem", _between.Pem);
    }

    public void Dispose()
    {
        _between.Dispose();
        _root.Dispose();
        _folder.Dispose();
    }

    public static TheoryData<string, Func<string, string>> Spellings => new()
    {
        { "CRLF", text => text.ReplaceLineEndings("\r\n") },
        { "BOM", text => "\uFEFF" + text },
        { "text", text => $"Bag Attributes\n    friendlyName: x\n{text}\nmore text\n" },
    };

    [Theory]
    [MemberData(nameof(Spellings))]
    public async Task Files_may_be_written_as_other_tools_write_them(string _, Func<string, string> spell)
    {
        (string certificate, string key) = _between.Issue("server");
        TlsPort server = Server(spell(certificate + "\n" + _between.Pem), spell(key));

        (await ConnectAsync(server, Client("root.pem"))).ShouldBe("CN=server");
    }

    [Theory]
    [InlineData("PKCS#1")]
    [InlineData("PKCS#8")]
    [InlineData("SEC1")]
    public async Task Keys_may_have_each_of_the_usual_formats(string format)
    {
        using RSA rsa = RSA.Create(2048);
        using ECDsa ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        CertificateRequest request = format == "SEC1"
            ? new("CN=own", ecdsa, HashAlgorithmName.SHA256)
            : new("CN=own", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("localhost");
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 own = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        // OpenSSL writes the curve before the key.
        string key = format switch
        {
            "PKCS#1" => rsa.ExportRSAPrivateKeyPem(),
            "PKCS#8" => rsa.ExportPkcs8PrivateKeyPem(),
            _ => "-----BEGIN EC PARAMETERS-----\nBgUrgQQAIg==\n-----END EC PARAMETERS-----\n" + ecdsa.ExportECPrivateKeyPem(),
        };
        Write("own.pem", own.ExportCertificatePem());

        (await ConnectAsync(Server(own.ExportCertificatePem(), key), Client("own.pem"))).ShouldBe("CN=own");
    }

    [Fact]
    public void What_cannot_be_used_is_refused_with_the_files_and_the_rule_and_without_a_secret()
    {
        (string certificate, string key) = _root.Issue("server");
        (string expired, string keyOfExpired) = _root.IssueExpired("old");
        using ECDsa secret = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string encrypted = secret.ExportEncryptedPkcs8PrivateKeyPem(
            "secret", new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000));
        string files = $"'{_folder["c"]}' and '{_folder["k"]}' must hold a certificate and its key in PEM: ";

        Refusal(certificate, encrypted).ShouldBe(files + "the key needs a password; save it without one, as 'openssl pkey' does");
        Refusal(expired, keyOfExpired).ShouldStartWith(files + "the certificate has expired on ");
        Refusal("nothing", key).ShouldBe(files + "there is no certificate in it");
        string mismatch = Refusal(certificate, secret.ExportECPrivateKeyPem());
        mismatch.ShouldStartWith(files);
        mismatch.ShouldNotContain("\n");
        File.Delete(_folder["k"]);
        Should.Throw<TlsFileException>(() => new TlsPort(Own("c", "k"), _warnings)).Message.ShouldStartWith(files + "Could not find file");
    }

    [Fact]
    public async Task New_files_count_for_new_connections_and_broken_ones_do_not()
    {
        (string certificate, string key) = _root.Issue("first");
        TlsPort server = Server(certificate, key);
        TlsPort client = Client("root.pem");
        (await ConnectAsync(server, client)).ShouldBe("CN=first");

        Write("k", "broken");
        (await ConnectAsync(server, client)).ShouldBe("CN=first");
        (await ConnectAsync(server, client)).ShouldBe("CN=first");
        _warnings.Texts.ShouldHaveSingleItem().ShouldStartWith("The new content of files cannot be used, so the old one stays in use: '");

        (certificate, key) = _root.Issue("second");
        Write("c", certificate);
        Write("k", key);
        (await ConnectAsync(server, client)).ShouldBe("CN=second");
    }

    [Fact]
    public async Task Only_those_with_a_certificate_of_the_authority_are_served()
    {
        (string certificate, string key) = _root.Issue("server");
        (string own, string ownKey) = _between.Issue("client", "worker.example");
        using TestAuthority stranger = new("stranger");
        (string strange, string strangeKey) = stranger.Issue("client");
        Write("own", own);
        Write("own.key", ownKey);
        Write("strange", strange);
        Write("strange.key", strangeKey);
        Write("revoked", _between.Revoke(own));
        TlsPort Asking(TlsSettings settings) => Server(certificate, key, settings with { NeedsCertificate = true });

        // The trusted authority is no root, and the client sends no more than its own certificate.
        TlsSettings trusting = new() { TrustedCaFile = _folder["between.pem"] };
        await ConnectAsync(Asking(trusting), Client("root.pem", "own"));
        await ConnectAsync(Asking(trusting with { AllowedHosts = ["other.example", "worker.example"] }), Client("root.pem", "own"));
        await ConnectAsync(Asking(trusting with { AllowedNames = ["client"] }), Client("root.pem", "own"));

        (await RefusedAsync(Asking(trusting), Client("root.pem"))).ShouldBe("the client showed no certificate");
        (await RefusedAsync(Asking(trusting), Client("root.pem", "strange")))
            .ShouldBe("the client's certificate, of 'CN=client', has the issuer 'CN=stranger', which is not trusted");
        (await RefusedAsync(Asking(trusting with { AllowedHosts = ["other.example"] }), Client("root.pem", "own")))
            .ShouldBe("the client's certificate, of 'CN=client', is not among the allowed ones");
        (await RefusedAsync(Asking(trusting with { AllowedNames = ["other"] }), Client("root.pem", "own")))
            .ShouldBe("the client's certificate, of 'CN=client', is not among the allowed ones");
        (await RefusedAsync(Asking(trusting with { RevocationFile = _folder["revoked"] }), Client("root.pem", "own")))
            .ShouldBe("the certificate of 'CN=client' was revoked");
    }

    [Fact]
    public void A_revocation_list_may_be_in_der_and_must_be_one()
    {
        (string certificate, string key) = _root.Issue("server");
        byte[] der = Convert.FromBase64String(string.Concat(_root.Revoke(certificate).Split('\n')[1..^1]));
        File.WriteAllBytes(_folder["der"], der);
        Write("not", _root.Pem);

        Server(certificate, key, new TlsSettings { RevocationFile = _folder["der"] });
        Should.Throw<TlsFileException>(() => Server(certificate, key, new TlsSettings { RevocationFile = _folder["not"] })).Message
            .ShouldBe($"'{_folder["not"]}' must hold a revocation list in PEM or DER: there is no revocation list in it");
    }

    private string Refusal(string certificate, string key) => Should.Throw<TlsFileException>(() => Server(certificate, key)).Message;

    private TlsPort Server(string certificate, string key, TlsSettings? more = null)
    {
        Write("c", certificate);
        Write("k", key);
        TlsSettings own = Own("c", "k");
        return new TlsPort((more ?? own) with { CertificateFile = own.CertificateFile, KeyFile = own.KeyFile }, _warnings);
    }

    private TlsPort Client(string trusted, string? own = null) =>
        new((own is null ? new TlsSettings() : Own(own, own + ".key")) with { TrustedCaFile = _folder[trusted] }, _warnings);

    private TlsSettings Own(string certificate, string key) => new() { CertificateFile = _folder[certificate], KeyFile = _folder[key] };

    private void Write(string name, string text) => File.WriteAllText(_folder[name], text);

    /// <returns>Whom the client has reached.</returns>
    private static async Task<string> ConnectAsync(TlsPort server, TlsPort client)
    {
        (Task serving, Task<string> calling) = await DialAsync(server, client);
        await serving;
        return await calling;
    }

    /// <returns>Why the server refused.</returns>
    private static async Task<string> RefusedAsync(TlsPort server, TlsPort client)
    {
        (Task serving, Task<string> calling) = await DialAsync(server, client);
        await ((Task)calling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (await Should.ThrowAsync<AuthenticationException>(serving)).GetBaseException().Message;
    }

    private static async Task<(Task Serving, Task<string> Calling)> DialAsync(TlsPort server, TlsPort client)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        TcpClient caller = new();
        await caller.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        return (ServeAsync(await listener.AcceptTcpClientAsync()), CallAsync());

        async Task ServeAsync(TcpClient accepted)
        {
            using (accepted)
            {
                await using SslStream stream = new(accepted.GetStream());
                await stream.AuthenticateAsServerAsync(server.ForCaller());
                await stream.WriteAsync(new byte[1]);
            }
        }

        async Task<string> CallAsync()
        {
            using (caller)
            {
                await using SslStream stream = new(caller.GetStream());
                await stream.AuthenticateAsClientAsync(client.ForServer("localhost"));
                await stream.ReadExactlyAsync(new byte[1]);
                return stream.RemoteCertificate!.Subject;
            }
        }
    }
}
