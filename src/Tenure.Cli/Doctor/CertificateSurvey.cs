using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Tenure.Node.Tls;
using Tenure.Server.Metrics;

namespace Tenure.Cli.Doctor;

/// <summary>A certificate, and who has it.</summary>
/// <param name="Owner">A member's name, or <see cref="CertificateSurvey.ThisCommand"/>.</param>
internal sealed record FoundCertificate(string Owner, CertificateInUse Certificate);

/// <summary>Finds the certificates of the members, in their metrics and handshakes, and those of this command.</summary>
internal sealed partial class CertificateSurvey(EtcdOptions options, SslClientAuthenticationOptions? security)
{
    public const string ThisCommand = "this command";

    public async Task<IReadOnlyList<FoundCertificate>> ReadAsync(IEnumerable<MemberSnapshot> members, CancellationToken cancellationToken)
    {
        SslStreamCertificateContext? own = security?.ClientCertificateContext;
        (FoundCertificate[] Found, string[] Issuers)[] all =
            await Task.WhenAll(members.Select(member => OfMemberAsync(member, own, cancellationToken)));

        // A client's file may be the machine's whole list of authorities, of which only those of the members matter.
        X509Certificate2[] needed = [.. (options.TlsFiles.LoadTrusted() ?? [])
            .Where(one => all.Any(member => member.Issuers.Contains(one.Subject)))];
        CertificateInUse[] ours =
        [
            .. CertificateInUse.Among("ETCDCTL_CERT", own is null ? [] : [own.TargetCertificate, .. own.IntermediateCertificates]),
            .. CertificateInUse.Among("ETCDCTL_CACERT", needed),
        ];
        return [.. all.SelectMany(member => member.Found), .. ours.Select(one => new FoundCertificate(ThisCommand, one))];
    }

    private static async Task<(FoundCertificate[], string[])> OfMemberAsync(
        MemberSnapshot member, SslStreamCertificateContext? own, CancellationToken cancellationToken)
    {
        CertificateInUse[] reported = [.. Reported(member.Metrics.Value)];
        // A handshake at the peer port leaves a warning in the member's log, so we do without it where we can.
        string peerUrl = member.Metrics.Value is null || reported.Length > 0 ? "" : member.View.PeerUrls.ElementAtOrDefault(0) ?? "";
        IReadOnlyList<X509Certificate2>[] presented = await Task.WhenAll(
            Handshake.CertificatesAsync(member.View.Response.Url, own, cancellationToken),
            Handshake.CertificatesAsync(peerUrl, own: null, cancellationToken));
        CertificateInUse[] found =
        [
            .. reported,
            .. CertificateInUse.Among("--cert-file", presented[0]),
            .. CertificateInUse.Among("--peer-cert-file", presented[1]),
        ];
        return ([.. found.Distinct().Select(one => new FoundCertificate(member.Name, one))], [.. presented[0].Select(one => one.Issuer)]);
    }

    private static IEnumerable<CertificateInUse> Reported(Metrics? metrics) =>
        from sample in metrics?.Samples(CertificateMetrics.Expiry) ?? []
        let labels = Labels().Match(sample.Labels).Groups
        where labels[0].Success && sample.Value >= 0 && sample.Value <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
        select new CertificateInUse(
            labels["flag"].Value,
            Escape().Replace(labels["subject"].Value, "$1"),
            labels["serial"].Value,
            DateTimeOffset.FromUnixTimeSeconds((long)sample.Value));

    [GeneratedRegex("""^\{flag="(?<flag>[a-z-]+)",serial="(?<serial>[0-9A-F]*)",subject="(?<subject>.*)"\}$""")]
    private static partial Regex Labels();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}
