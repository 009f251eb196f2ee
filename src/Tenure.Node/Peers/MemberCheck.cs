using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Tenure.Node.Tls;

namespace Tenure.Node.Peers;

/// <summary>Distinguishes members from clients if one authority signs both: only a member's certificate is for a member's host.</summary>
/// <param name="initialUrls">The peer URLs in the flags. A member that joins knows no others yet.</param>
internal sealed class MemberCheck(TlsPort peers, TlsPort clients, IReadOnlyList<string> initialUrls)
{
    /// <param name="knownUrls">The peer URLs of the other members, as far as this one knows them.</param>
    /// <exception cref="AuthenticationException">The caller may be a client.</exception>
    public async Task VerifyAsync(Stream caller, IEnumerable<string> knownUrls, PeerContext context, CancellationToken cancellationToken)
    {
        if (caller is not SslStream { RemoteCertificate: X509Certificate2 shown } || !peers.AcceptsCallersOf(clients)) return;
        string[] urls = [.. knownUrls.Union(initialUrls)];
        if (urls.Any(IsShown)) return;

        // The caller may have been added or moved while this member was away, and may be the leader now.
        PeerStreams streams = context.Streams.With(PeerSockets.Asynchronous);
        var queries = urls.Select(url => Discovery.QueryAsync(new Uri(url), streams, context.Time, cancellationToken));
        await foreach (var query in Task.WhenEach(queries))
        {
            if (query is { IsCompletedSuccessfully: true, Result: var (cluster, table) } && cluster == context.ClusterId
                && table.Members.SelectMany(member => member.PeerUrls).Any(IsShown)) return;
        }

        throw new AuthenticationException($"the certificate of '{shown.Subject}' may be a client's, because it is not valid for the "
            + "host of any member; if it is a member's, list all members in --peer-cert-allowed-cn");

        bool IsShown(string url) => peers.IsOfMemberAt(shown, PeerStreams.NameInCertificate(PeerAddress.HostOf(new Uri(url))));
    }
}
