using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Tenure.Node.Tls;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Serve;

/// <summary>The files for TLS, as operators save them and as time leaves them.</summary>
public sealed class TlsFileTests : IDisposable
{
    private readonly TestAuthority _authority = new("authority");

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData("with marks")]
    [InlineData("UTF-16")]
    [InlineData("DER")]
    public void Every_list_in_a_file_counts(string form)
    {
        string[] certificates = [_authority.Issue("a").Certificate, _authority.Issue("b").Certificate];

        RevocationList list = new([.. certificates.Select(_authority.Revoke).SelectMany(pem => form switch
        {
            "DER" => Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]),
            "UTF-16" => Encoding.Unicode.GetBytes($"\uFEFF{pem}\r\n"),
            _ => Encoding.UTF8.GetBytes($"\uFEFF{pem}\n"),
        })]);

        foreach (string certificate in certificates) list.In([X509Certificate2.CreateFromPem(certificate)]).ShouldNotBeNull();
    }

    [Fact]
    public void A_list_that_is_cut_off_is_refused()
    {
        string list = _authority.Revoke(_authority.Issue("a").Certificate);

        Should.Throw<CryptographicException>(() => new RevocationList(Encoding.UTF8.GetBytes($"{list}\n{list[..100]}"))).Message
            .ShouldBe("a list is incomplete");
    }

    [Fact]
    public void A_certificate_is_logged_daily_from_a_month_before_its_expiry_and_at_once_when_it_has_expired()
    {
        FakeTimeProvider time = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
        CertificateInUse certificate = new("--cert-file", "CN=n", "01", time.GetUtcNow().AddDays(31));
        LineLog log = new();
        using ExpiryWarnings warnings = new(() => [certificate], time, log);

        int[] counts = [.. ((double[])[0.9, 0.2, 0.5, 0.6, 28.7, 0.2]).Select(days =>
        {
            time.Advance(TimeSpan.FromDays(days));
            return log.Lines.Count();
        })];

        counts.ShouldBe([0, 1, 1, 2, 3, 4]);
        log.Texts.Last().ShouldStartWith("The certificate of 'CN=n' in --cert-file has expired on 2030-02-01 00:00 UTC.");
    }

    [Fact]
    public void A_member_replaces_its_own_certificate_when_that_has_expired()
    {
        using TempFolder folder = new();
        (string expired, string key) = _authority.IssueExpired("old");
        File.WriteAllText(folder["cert.pem"], expired);
        File.WriteAllText(folder["key.pem"], key);

        string made = Start();

        made.ShouldNotBe(expired);
        Start().ShouldBe(made);

        string Start() => File.ReadAllText(SelfSignedFiles.In(folder.FullName, ["localhost"], years: 1, NullLogger.Instance).Certificate);
    }
}
