using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Tenure.Kubernetes;

/// <summary>
/// The rules of Kubernetes for names. A Lease's name must be a DNS subdomain, and a namespace's name a DNS label (RFC
/// 1123).
/// </summary>
internal static partial class ObjectNames
{
    private const int LongestSubdomain = 253;

    private const int LongestLabel = 63;

    /// <summary>
    /// Returns the election's own name if a Lease may have it, and otherwise its first words and a digest. This is a
    /// stored format: candidates that map a name differently all lead.
    /// </summary>
    public static string LeaseOf(string election)
    {
        if (SubdomainProblem(election) is null) return election;
        string start = election[..Math.Min(election.Length, LongestLabel)];
        IEnumerable<string> words = Word().Matches(start).Select(word => word.Value.ToLowerInvariant());
        string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(election)), 0, 16);
        return string.Join('-', [.. words, "tenure", digest]);
    }

    /// <summary>Returns null if a Lease may have this name, and otherwise the broken rule.</summary>
    public static string? SubdomainProblem(string name) =>
        name.Length <= LongestSubdomain && Subdomain().IsMatch(name)
            ? null
            : $"'{name}' cannot name a Lease: use 1 to {LongestSubdomain} lower-case letters, digits, '-' and '.', "
                + "with a letter or digit at both ends of each part between dots";

    /// <summary>Returns null if a namespace may have this name, and otherwise the broken rule.</summary>
    public static string? LabelProblem(string name) =>
        name.Length <= LongestLabel && Label().IsMatch(name)
            ? null
            : $"'{name}' cannot name a namespace: use 1 to {LongestLabel} lower-case letters, digits and '-', with a "
                + "letter or digit at both ends";

    /// <summary>The end of the Lease of an election whose own name Kubernetes does not allow.</summary>
    [GeneratedRegex(@"tenure-[0-9a-f]{32}\z")]
    public static partial Regex Digest();

    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\z")]
    private static partial Regex Subdomain();

    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]*[a-z0-9])?\z")]
    private static partial Regex Label();

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex Word();
}
