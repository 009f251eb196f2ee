using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net.Security;
using System.Security.Authentication;
using Tenure.Cli.Parsing;
using Tenure.Node.Tls;

namespace Tenure.Cli.Serve;

/// <summary>The flags for TLS, with the names and the meaning of etcd's flags.</summary>
internal sealed class TlsOptions
{
    /// <summary>Go's names of two suites, which others write with their hash.</summary>
    private static readonly Dictionary<string, TlsCipherSuite> ShortNames = new()
    {
        ["TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305"] = TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
        ["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305"] = TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
    };

    /// <summary>As in etcd, a list of suites says nothing about TLS 1.3, whose suites are all safe.</summary>
    private static readonly TlsCipherSuite[] OfTls13 =
        [TlsCipherSuite.TLS_AES_128_GCM_SHA256, TlsCipherSuite.TLS_AES_256_GCM_SHA384, TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256];

    private readonly PortFlags _clients = new()
    {
        Certificate = File("--cert-file", "The certificate for clients, with its intermediate certificates, in PEM."),
        Key = File("--key-file", "The key of --cert-file, in PEM and without a password."),
        Trusted = File("--trusted-ca-file", "The authorities whose clients are served. Every client must then present a certificate."),
        NeedsCertificate = Switch(
            "--client-cert-auth",
            "Serve only clients with a certificate of --trusted-ca-file, and take its common name as their user."),
        Revoked = File("--client-crl-file", "A list of clients' certificates that were revoked."),
        Hosts = Texts("--client-cert-allowed-hostname", "Serve only clients whose certificate is for one of these host names."),
        Names = Texts("--client-cert-allowed-cn", "Serve only clients whose certificate has one of these common names."),
        Auto = Switch("--auto-tls", "Generate a self-signed certificate for clients. It encrypts, but does not authenticate."),
    };

    private readonly PortFlags _peers = new()
    {
        Certificate = File("--peer-cert-file", "The certificate for other members, with its intermediate certificates, in PEM."),
        Key = File("--peer-key-file", "The key of --peer-cert-file."),
        Trusted = File(
            "--peer-trusted-ca-file",
            "The authorities whose members are accepted. Every member must then present a certificate."),
        NeedsCertificate = Switch("--peer-client-cert-auth", "Accept only members with a certificate of --peer-trusted-ca-file."),
        Revoked = File("--peer-crl-file", "A list of members' certificates that were revoked."),
        Hosts = Texts("--peer-cert-allowed-hostname", "Accept only members whose certificate is for one of these host names."),
        Names = Texts("--peer-cert-allowed-cn", "Accept only members whose certificate has one of these common names."),
        CallingCertificate = File(
            "--peer-client-cert-file", "The certificate for connections to other members; by default --peer-cert-file."),
        CallingKey = File("--peer-client-key-file", "The key of --peer-client-cert-file."),
        Auto = Switch("--peer-auto-tls", "Generate a self-signed certificate for other members. It encrypts, but does not authenticate."),
    };

    private readonly Option<int> _years =
        CommonOptions.Number(
            "--self-signed-cert-validity",
            "How long the certificates of --auto-tls and --peer-auto-tls are valid.",
            1,
            100,
            1,
            "years");

    private readonly Option<TlsCipherSuite[]?> _ciphers = new("--cipher-suites")
    {
        Description = "The allowed cipher suites of TLS 1.2, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, separated by commas.",
        HelpName = "NAME,…",
        CustomParser = Ciphers,
    };

    private readonly Option<string> _min = Version("--tls-min-version", "The minimum TLS version.", "TLS1.2");

    private readonly Option<string> _max = Version("--tls-max-version", "The maximum TLS version.", "TLS1.3");

    public IEnumerable<Option> All => [.. _clients.All, .. _peers.All, _years, _ciphers, _min, _max];

    /// <exception cref="CommandFailedException">Two settings contradict each other, or one would have no effect.</exception>
    public TlsChoice Read(ServeArguments arguments, IReadOnlyList<ServerUrl> listenClient, IReadOnlyList<ServerUrl> listenPeer)
    {
        bool hasCiphers = arguments.Get(_ciphers) is { Length: > 0 };
        (string min, string max) = (arguments.Get(_min)!, arguments.Get(_max)!);
        if (string.CompareOrdinal(min, max) > 0)
            throw new UsageException($"--tls-min-version {min} must not be above --tls-max-version {max}");
        if (hasCiphers && min == "TLS1.3") throw new UsageException("--cipher-suites is only for TLS 1.2, but --tls-min-version is TLS1.3");
        if (hasCiphers && OperatingSystem.IsWindows())
            throw new UsageException("--cipher-suites: on Windows, only the system's settings choose the cipher suites");

        TlsSettings common = new()
        {
            Versions =
                (min == "TLS1.2" ? SslProtocols.Tls12 : SslProtocols.None) | (max == "TLS1.3" ? SslProtocols.Tls13 : SslProtocols.None),
            CipherSuites = hasCiphers ? [.. arguments.Get(_ciphers)!.Union(OfTls13)] : [],
        };
        PortTls clients = _clients.Read(arguments, common, "--listen-client-urls", listenClient);
        if (clients.IsRequested && !listenClient.Any(url => url.IsSecure))
            throw new UsageException(
                "--listen-client-urls has no https URL, so the settings for TLS, such as --cert-file, would protect nobody");
        PortTls peers = _peers.Read(arguments, common, "--listen-peer-urls", listenPeer);
        if (peers is { IsAuto: true, Settings: { NeedsCertificate: true, CallingCertificateFile: null } })
            throw new UsageException("--peer-auto-tls makes certificates that no authority has signed, so --peer-client-cert-auth "
                + "and --peer-trusted-ca-file would refuse every member");
        if (clients.Settings is { NeedsCertificate: true, TrustedCaFile: null }) throw NoAuthority("--");
        if (peers.Settings is { NeedsCertificate: true, TrustedCaFile: null }) throw NoAuthority("--peer-");
        return new TlsChoice(clients, peers, arguments.Get(_years));
    }

    /// <summary>A version, for which an empty text means the default, as in etcd.</summary>
    private static Option<string> Version(string name, string description, string otherwise) => new(name)
    {
        Description = description,
        HelpName = "TLS1.2|TLS1.3",
        DefaultValueFactory = _ => otherwise,
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (text is not ("" or "TLS1.2" or "TLS1.3")) result.AddError($"{name} '{text}': it must be one of TLS1.2, TLS1.3");
            return text.Length > 0 ? text : otherwise;
        },
    };

    private static Option<string?> File(string name, string description) => CommonOptions.Value(name, "FILE", description);

    private static Option<string[]?> Texts(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "NAME,…",
        CustomParser = result =>
            CommonOptions.Joined(result).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
    };

    /// <summary>
    /// A flag that can be typed without a value. The words are Go's, and the parser of options would not accept all of
    /// them for a <see cref="bool"/>.
    /// </summary>
    public static Option<string?> Switch(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "true|false",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = result =>
        {
            bool? isOn = CommonOptions.ParseSwitch(result.Tokens is [var word] ? word.Value : "true");
            if (isOn is null) result.AddError($"{name} '{result.Tokens[0].Value}': it must be true or false");
            return isOn == true ? PortFlags.On : "false";
        },
    };

    private static TlsCipherSuite[] Ciphers(ArgumentResult result)
    {
        List<TlsCipherSuite> suites = [];
        foreach (string name in CommonOptions.Joined(result)
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (ShortNames.TryGetValue(name, out TlsCipherSuite suite)
                || (name.StartsWith("TLS_", StringComparison.Ordinal) && Enum.TryParse(name, out suite))) suites.Add(suite);
            else result.AddError($"--cipher-suites '{name}': no cipher suite has this name; one is TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
        }

        return [.. suites];
    }

    private static UsageException NoAuthority(string prefix) => new(
        $"{prefix}client-cert-auth would accept the certificates of every public authority: name yours with {prefix}trusted-ca-file");
}
