using System.CommandLine;
using Tenure.Cli.Parsing;
using Tenure.Node.Tls;

namespace Tenure.Cli.Serve;

/// <summary>The TLS flags of one port. Clients and other members have separate ports with separate certificates.</summary>
internal sealed class PortFlags
{
    /// <summary>The value of a flag that is switched on.</summary>
    public const string On = "true";

    public required Option<string?> Certificate { get; init; }

    public required Option<string?> Key { get; init; }

    public required Option<string?> Trusted { get; init; }

    public required Option<string?> NeedsCertificate { get; init; }

    public required Option<string?> Revoked { get; init; }

    public required Option<string[]?> Hosts { get; init; }

    public required Option<string?> Auto { get; init; }

    public required Option<string[]?> Names { get; init; }

    public Option<string?>? CallingCertificate { get; init; }

    public Option<string?>? CallingKey { get; init; }

    public IEnumerable<Option> All =>
        ((Option?[])
        [
            Certificate, Key, Trusted, NeedsCertificate, Revoked, Hosts, Names, CallingCertificate, CallingKey, Auto,
        ]).OfType<Option>();

    /// <param name="common">The settings that both ports share.</param>
    /// <param name="listenFlag">The flag with the port's URLs, for messages.</param>
    /// <exception cref="CommandFailedException">Two settings contradict each other, or one is missing.</exception>
    public PortTls Read(ServeArguments arguments, TlsSettings common, string listenFlag, IReadOnlyList<ServerUrl> listen)
    {
        TlsSettings settings = common with
        {
            CertificateFile = File(Certificate),
            KeyFile = File(Key),
            TrustedCaFile = File(Trusted),
            // As in etcd, each of the two flags is enough.
            NeedsCertificate = arguments.Get(NeedsCertificate) == On || File(Trusted) is not null,
            NamesUsers = arguments.Get(NeedsCertificate) == On,
            RevocationFile = File(Revoked),
            AllowedHosts = arguments.Get(Hosts) ?? [],
            AllowedNames = arguments.Get(Names) ?? [],
            CallingCertificateFile = File(CallingCertificate),
            CallingKeyFile = File(CallingKey),
        };
        PortTls port = new(settings, IsAuto: arguments.Get(Auto) == On && settings.CertificateFile is null);
        if (Problem(port, listenFlag, listen) is { } problem) throw new UsageException(problem);
        return port;

        // As in etcd, an empty name means that there is no file.
        string? File(Option<string?>? flag) => flag is not null && arguments.Get(flag) is { Length: > 0 } file ? file : null;
    }

    private string? Problem(PortTls port, string listenFlag, IReadOnlyList<ServerUrl> listen)
    {
        TlsSettings tls = port.Settings;
        if (tls.CertificateFile is null != tls.KeyFile is null) return $"{Certificate.Name} and {Key.Name}: set both or neither";
        if (tls.CallingCertificateFile is null != tls.CallingKeyFile is null)
            return $"{CallingCertificate!.Name} and {CallingKey!.Name}: set both or neither";
        if (tls.AllowedHosts.Count > 0 && tls.AllowedNames.Count > 0) return $"{Hosts.Name} and {Names.Name}: set only one of them";
        if (listen.FirstOrDefault(url => url.IsSecure) is not { } secure) return null;
        if (tls.CertificateFile is null && !port.IsAuto)
            return $"{listenFlag} '{secure}': https needs {Certificate.Name} and {Key.Name}, or {Auto.Name}";
        Option? picky = tls.RevocationFile is not null
            ? Revoked
            : tls.AllowedHosts.Count > 0 ? Hosts : tls.AllowedNames.Count > 0 ? Names : null;
        return tls.NeedsCertificate || picky is null
            ? null
            : $"{picky.Name} needs {NeedsCertificate.Name}: without it, no certificate is presented";
    }
}
