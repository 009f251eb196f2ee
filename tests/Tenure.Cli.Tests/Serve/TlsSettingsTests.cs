using System.CommandLine;
using System.Net.Security;
using System.Security.Authentication;
using Tenure.Cli.Serve;
using Tenure.Node.Tls;

namespace Tenure.Cli.Tests.Serve;

/// <summary>What the flags for TLS mean together. Files are not read here.</summary>
public sealed class TlsSettingsTests
{
    private const string Secure = "--listen-client-urls https://127.0.0.1:1 --cert-file c --key-file k";
    private const string SecurePeers = "--listen-peer-urls https://127.0.0.1:2 --peer-cert-file c --peer-key-file k";

    [Fact]
    public void The_two_ports_have_certificates_of_their_own()
    {
        TlsChoice tls = Read($"{Secure} --trusted-ca-file ca {SecurePeers} --peer-cert-allowed-cn a,b --peer-trusted-ca-file pca").Tls;

        TlsSettings clients = tls.Clients.Settings;
        (clients.CertificateFile, clients.KeyFile, clients.TrustedCaFile, clients.NeedsCertificate).ShouldBe(("c", "k", "ca", true));
        (tls.Peers.Settings.TrustedCaFile, tls.Peers.Settings.NeedsCertificate).ShouldBe(("pca", true));
        tls.Peers.Settings.AllowedNames.ShouldBe(["a", "b"]);
    }

    [Fact]
    public void Each_rule_for_callers_reaches_its_own_port()
    {
        TlsChoice tls = Read($"{Secure} --trusted-ca-file ca --client-cert-allowed-hostname app {SecurePeers} --peer-trusted-ca-file ca "
            + "--peer-crl-file revoked --peer-client-cert-file calling --peer-client-key-file secret").Tls;

        (TlsSettings clients, TlsSettings peers) = (tls.Clients.Settings, tls.Peers.Settings);
        (
            peers.RevocationFile,
            peers.CallingCertificateFile,
            peers.CallingKeyFile,
            peers.AllowedHosts.Count).ShouldBe(("revoked", "calling", "secret", 0));
        (clients.RevocationFile, clients.AllowedHosts.Single()).ShouldBe((null, "app"));
    }

    [Theory]
    [InlineData("", SslProtocols.Tls12 | SslProtocols.Tls13)]
    [InlineData(" --tls-min-version TLS1.3", SslProtocols.Tls13)]
    [InlineData(" --tls-max-version TLS1.2", SslProtocols.Tls12)]
    public void The_versions_lie_between_the_two_flags(string typed, SslProtocols versions) =>
        Read(Secure + typed).Tls.Clients.Settings.Versions.ShouldBe(versions);

    [Fact]
    public void Cipher_suites_have_gos_names_and_leave_newer_tls_as_it_is() =>
        Read($"{Secure} --cipher-suites "
            + "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256").Tls.Clients.Settings.CipherSuites
            .Take(3)
            .ShouldBe([
                TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
                TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
                TlsCipherSuite.TLS_AES_128_GCM_SHA256]);

    [Theory]
    [InlineData(
        "--listen-client-urls https://127.0.0.1:1",
        "--listen-client-urls 'https://127.0.0.1:1': https needs --cert-file and --key-file, or --auto-tls")]
    [InlineData(
        "--listen-peer-urls https://127.0.0.1:1",
        "--listen-peer-urls 'https://127.0.0.1:1': https needs --peer-cert-file and --peer-key-file, or --peer-auto-tls")]
    [InlineData("--listen-client-urls https://127.0.0.1:1 --cert-file c", "--cert-file and --key-file: set both or neither")]
    [InlineData(
        "--cert-file c --key-file k",
        "--listen-client-urls has no https URL, so the settings for TLS, such as --cert-file, would protect nobody")]
    [InlineData(
        "--client-cert-auth",
        "--listen-client-urls has no https URL, so the settings for TLS, such as --cert-file, would protect nobody")]
    [InlineData("--tls-min-version TLS1.3 --tls-max-version TLS1.2", "--tls-min-version TLS1.3 must not be above --tls-max-version TLS1.2")]
    [InlineData(
        "--tls-min-version TLS1.3 --cipher-suites TLS_AES_128_GCM_SHA256",
        "--cipher-suites is only for TLS 1.2, but --tls-min-version is TLS1.3")]
    [InlineData(Secure + " --client-crl-file r", "--client-crl-file needs --client-cert-auth: without it, no certificate is presented")]
    [InlineData(
        SecurePeers + " --peer-cert-allowed-cn a --peer-cert-allowed-hostname b",
        "--peer-cert-allowed-hostname and --peer-cert-allowed-cn: set only one of them")]
    [InlineData(
        Secure + " --client-cert-auth",
        "--client-cert-auth would accept the certificates of every public authority: name yours with --trusted-ca-file")]
    [InlineData(
        SecurePeers + " --peer-client-cert-auth",
        "--peer-client-cert-auth would accept the certificates of every public authority: name yours with --peer-trusted-ca-file")]
    public void Settings_that_contradict_each_other_or_would_protect_nobody_are_refused(string typed, string rule)
    {
        CommandFailedException refusal = Should.Throw<CommandFailedException>(() => Read(typed));

        (refusal.Message, refusal.ExitCode).ShouldBe((rule, ExitCode.WrongUsage));
    }

    [Theory]
    [InlineData("--listen-client-urls http://10.0.0.1:1", "other machines can reach http://10.0.0.1:1, where nothing is encrypted")]
    [InlineData("--listen-peer-urls http://10.0.0.1:2", "other machines can reach http://10.0.0.1:2, where nothing is encrypted")]
    [InlineData(
        "--listen-client-urls https://10.0.0.1:1,http://127.0.0.1:3 --cert-file c --key-file k --trusted-ca-file ca",
        "--client-cert-auth does not protect http://127.0.0.1:3")]
    [InlineData(
        "--peer-cert-file c --peer-key-file k",
        "--listen-peer-urls has no https URL, so the settings for the members' TLS apply only where")]
    public void What_is_open_to_others_is_named_at_the_start(string typed, string warning) =>
        Read(typed).Warnings.ShouldHaveSingleItem().ShouldStartWith(warning);

    [Fact]
    public void A_server_of_this_machine_alone_is_not_warned() => Read("").Warnings.ShouldBeEmpty();

    private static ServeSettings Read(string typed)
    {
        var options = new ServeOptions();
        var command = new RootCommand();
        options.AddTo(command);
        return options.Read(command.Parse(typed.Split(' ', StringSplitOptions.RemoveEmptyEntries)), new Dictionary<string, string>());
    }
}
