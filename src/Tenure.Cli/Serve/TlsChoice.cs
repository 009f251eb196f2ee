using Microsoft.Extensions.Logging;
using Tenure.Cli.Parsing;
using Tenure.Node.Peers;
using Tenure.Node.Tls;

namespace Tenure.Cli.Serve;

/// <summary>How one port speaks TLS.</summary>
/// <param name="IsAuto">Whether the member makes the certificate itself.</param>
internal sealed record PortTls(TlsSettings Settings, bool IsAuto)
{
    /// <summary>Whether any setting requires TLS.</summary>
    public bool IsRequested => IsAuto
        || Settings
            is not { CertificateFile: null, NeedsCertificate: false, RevocationFile: null, AllowedHosts.Count: 0, AllowedNames.Count: 0 };
}

/// <summary>The certificates that were read from the files.</summary>
/// <param name="Clients">Null if no client URL begins with https.</param>
/// <param name="ToClientPorts">For connections to the client ports of other members.</param>
internal sealed record OpenedTls(TlsPort? Clients, TlsPort PeerPort, PeerStreams Peers, PeerStreams ToClientPorts)
{
    /// <summary>The certificates that are in the files now.</summary>
    public IEnumerable<CertificateInUse> Certificates() => [.. Clients?.Certificates("--") ?? [], .. PeerPort.Certificates("--peer-")];
}

/// <summary>How a member speaks TLS to its clients and to the other members.</summary>
internal sealed record TlsChoice(PortTls Clients, PortTls Peers, int Years)
{
    /// <summary>Warns of what somebody in the network could read or change.</summary>
    public IEnumerable<string> Warnings(IReadOnlyList<ServerUrl> listenClient, IReadOnlyList<ServerUrl> listenPeer)
    {
        ServerUrl[] open = [.. listenClient.Concat(listenPeer).Where(url => url is { IsSecure: false, IsLoopback: false })];
        if (open.Length > 0)
            yield return $"other machines can reach {string.Join(" and ", open.AsEnumerable())}, where nothing is "
                + "encrypted and anybody may write; "
                + "docs/server/security.md says how to use https";
        if (Peers.IsRequested && !listenPeer.Any(url => url.IsSecure))
            yield return "--listen-peer-urls has no https URL, so the settings for the members' TLS apply only where "
                + "this member connects to https URLs";
        if (Clients.Settings.NeedsCertificate && listenClient.FirstOrDefault(url => !url.IsSecure) is { } plain)
            yield return $"--client-cert-auth does not protect {plain}, where clients need no certificate";
        if (Peers.Settings.NeedsCertificate && listenPeer.FirstOrDefault(url => !url.IsSecure) is { } plainPeer)
            yield return $"--peer-client-cert-auth does not protect {plainPeer}, where members need no certificate";
    }

    /// <summary>Reads all files, and makes certificates where the settings require that.</summary>
    /// <exception cref="CommandFailedException">A file cannot be used. The message names the file and the rule.</exception>
    public OpenedTls Open(ServeSettings settings, ILogger logger)
    {
        try
        {
            bool areClientsSecure = settings.ListenClientUrls.Any(url => url.IsSecure);
            TlsSettings clients = WithOwn(
                Clients, settings.ListenClientUrls, Path.Combine(settings.DataDirectory, "fixtures", "client"), logger);
            TlsSettings peers = WithOwn(Peers, settings.ListenPeerUrls, Path.Combine(settings.DataDirectory, "fixtures", "peer"), logger);
            TlsSettings calling = clients with
            {
                TrustedCaFile = clients.TrustedCaFile ?? peers.TrustedCaFile,
                RevocationFile = null,
                AllowedHosts = [],
            };
            TlsPort? clientPort = areClientsSecure ? new(clients, logger) : null;
            TlsPort peerPort = new(peers, logger);
            MemberCheck? check = clientPort is null ? null : new(peerPort, clientPort, [.. settings.Peers().SelectMany(urls => urls)]);
            return new OpenedTls(
                clientPort,
                peerPort,
                new PeerStreams(peerPort, settings.ListenPeerUrls.Any(url => url.IsSecure)) { MemberCheck = check },
                new PeerStreams(new TlsPort(calling, logger), isListeningWithTls: false));
        }
        catch (TlsFileException exception)
        {
            throw new UsageException(exception.Message);
        }
    }

    private TlsSettings WithOwn(PortTls port, IReadOnlyList<ServerUrl> listen, string directory, ILogger logger)
    {
        if (!port.IsAuto) return port.Settings;
        (string certificate, string key) = SelfSignedFiles.In(directory, listen.Select(url => url.Host), Years, logger);
        return port.Settings with { CertificateFile = certificate, KeyFile = key, TrustsEveryServer = true };
    }
}
