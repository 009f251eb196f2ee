using Tenure.Cli.Output;
using Tenure.Node.Tls;

namespace Tenure.Cli.Doctor.Checks;

internal static class CertificateChecks
{
    public const string Name = "certificates";

    /// <summary>From here on, the renewal is overdue.</summary>
    public static readonly TimeSpan Urgent = TimeSpan.FromDays(14);

    /// <summary>No certificate expires soon. One that is in several files is reported once.</summary>
    public static IEnumerable<Finding> Expiry(ClusterSnapshot seen)
    {
        IGrouping<(string Subject, string Serial, DateTimeOffset ExpiresAt), FoundCertificate>[] all =
            [.. seen.Certificates.GroupBy(found => (found.Certificate.Subject, found.Certificate.Serial, found.Certificate.ExpiresAt))
                .OrderBy(uses => uses.Key.ExpiresAt)];
        if (all.Length == 0 || all[0].Key.ExpiresAt - seen.Now >= CertificateInUse.WarningPeriod)
        {
            return [all.Length > 0 ? Finding.Ok($"the first one expires on {all[0].First().Certificate.ExpiryText}")
                : seen.Responding.Any(member => member.View.Response.Url.StartsWith("https:", StringComparison.Ordinal))
                    ? Finding.Unknown("no handshake completed in time")
                : Finding.Ok("none is in use")];
        }

        return all.Where(uses => uses.Key.ExpiresAt - seen.Now < CertificateInUse.WarningPeriod).Select(uses => Describe([.. uses], seen));
    }

    private static Finding Describe(FoundCertificate[] uses, ClusterSnapshot seen)
    {
        CertificateInUse certificate = uses[0].Certificate;
        TimeSpan left = certificate.ExpiresAt - seen.Now;
        string places = Figures.Names(uses.Select(use => $"{use.Certificate.Setting} of {use.Owner}"));
        string when = left < TimeSpan.Zero
            ? "has expired"
            : left.TotalDays < 2 ? $"expires in {left.Text()}," : $"expires in {left.Days} days,";
        // After a change of the authority, the former one is often left in the file.
        bool isLeftOver = left < TimeSpan.Zero && uses.All(use => IsAuthority(use) && seen.Certificates.Any(other =>
            other.Owner == use.Owner && other.Certificate.Setting == use.Certificate.Setting && other.Certificate.ExpiresAt > seen.Now));
        Severity severity = isLeftOver || left > Urgent ? Severity.Note : left < TimeSpan.Zero ? Severity.Broken : Severity.Danger;
        Finding finding = new(severity, $"the certificate of '{certificate.Subject}' {when} on {certificate.ExpiryText}: {places}")
        {
            Subject = uses[0].Owner,
            Rule = $"certificates are valid for at least {CertificateInUse.WarningPeriod.Days} more days. "
                + "After the expiry, new connections that need one fail",
        };
        return uses.All(IsAuthority)
            ? finding with
            {
                Advice = "add the renewed authority to the file; if nothing that it has signed is in use, remove it from the file",
            }
            : finding with { Advice = "issue a new certificate, and replace the file and its key; members need no restart" };
    }

    private static bool IsAuthority(FoundCertificate found) =>
        found.Certificate.Setting is "--trusted-ca-file" or "--peer-trusted-ca-file" or "ETCDCTL_CACERT";
}
