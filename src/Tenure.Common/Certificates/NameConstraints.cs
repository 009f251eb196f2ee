using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Tenure.Certificates;

/// <summary>
/// The names for which an authority may issue certificates (RFC 5280, section 4.2.1.10). As in Go, they apply to the
/// subject alternative names: e-mail addresses, host names, URIs and IP addresses.
/// </summary>
internal static class NameConstraints
{
    public const string Oid = "2.5.29.30";
    public const string AlternativeNamesOid = "2.5.29.17";

    private const int Email = 1, Host = 2, Uri = 6, Address = 7;

    /// <summary>The most comparisons for one certificate, so that a hostile one cannot occupy the CPU.</summary>
    private const long MaxComparisons = 250_000;

    /// <param name="host">The host for which the framework has accepted the certificate, or null. Unlike Go, it accepts a
    /// host that is only in the common name, so that host is constrained too.</param>
    /// <exception cref="AsnContentException">An extension is malformed.</exception>
    public static bool Allow(X509Certificate2 authority, X509Certificate2 issued, string? host)
    {
        if (authority.Extensions[Oid] is not { } extension) return true;
        AsnReader lists = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
        List<Name> permitted = ReadSubtrees(lists, 0), excluded = ReadSubtrees(lists, 1);
        lists.ThrowIfNotEmpty();
        if (extension.Critical && !permitted.Concat(excluded).All(constraint => constraint.IsKnown)) return false;

        Name[] names = [.. AlternativeNames(issued).Where(name => name.IsKnown)];
        if (host is { Length: > 0 } && !issued.MatchesHostname(host, allowCommonName: false))
            names = [.. names, new(Host, Encoding.Latin1.GetBytes(host))];
        return (long)names.Length * (permitted.Count + excluded.Count) <= MaxComparisons && names.All(name =>
        {
            Name[] allowing = [.. permitted.Where(constraint => constraint.Kind == name.Kind)];
            return (allowing.Length == 0 || allowing.Any(constraint => Matches(name, constraint) == true))
                && excluded.Where(constraint => constraint.Kind == name.Kind).All(constraint => Matches(name, constraint) == false);
        });
    }

    /// <summary>Returns null if the name is neither surely inside the constraint nor surely outside.</summary>
    private static bool? Matches(Name name, Name constraint) => name.Kind switch
    {
        Address => constraint.Value.Length == 2 * name.Value.Length
            && name.Value.Index()
                .All(part => ((part.Item ^ constraint.Value[part.Index]) & constraint.Value[name.Value.Length + part.Index]) == 0),
        Email when constraint.Text.Contains('@') => name.Text.Equals(constraint.Text, StringComparison.OrdinalIgnoreCase),
        Email => IsInDomain(name.Text[(name.Text.LastIndexOf('@') + 1)..], constraint.Text),
        Uri => System.Uri.TryCreate(name.Text, UriKind.Absolute, out Uri? uri) && uri.HostNameType == UriHostNameType.Dns
            ? IsInDomain(uri.Host, constraint.Text)
            : null,
        _ => IsInDomain(name.Text, constraint.Text),
    };

    private static bool? IsInDomain(string host, string domain)
    {
        if (host.EndsWith('.')) return null;
        if (domain.Length == 0 || (domain[0] == '.' ? host : $".{host}").EndsWith(
            $".{domain.TrimStart('.')}", StringComparison.OrdinalIgnoreCase)) return true;
        // A wildcard covers the hosts of the constraint, and others too.
        return host.StartsWith("*.", StringComparison.Ordinal)
            && domain.EndsWith(host[1..], StringComparison.OrdinalIgnoreCase) ? null : false;
    }

    private static List<Name> ReadSubtrees(AsnReader lists, int number)
    {
        Asn1Tag tag = new(TagClass.ContextSpecific, number, isConstructed: true);
        List<Name> constraints = [];
        if (!lists.HasData || lists.PeekTag() != tag) return constraints;
        for (AsnReader subtrees = lists.ReadSequence(tag); subtrees.HasData;) constraints.Add(ReadName(subtrees.ReadSequence()));
        return constraints;
    }

    private static IEnumerable<Name> AlternativeNames(X509Certificate2 certificate)
    {
        if (certificate.Extensions[AlternativeNamesOid] is not { } extension) yield break;
        for (AsnReader names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence(); names.HasData;)
            yield return ReadName(names);
    }

    private static Name ReadName(AsnReader from)
    {
        Name name = new(from.PeekTag().TagValue, from.PeekContentBytes().ToArray());
        from.ReadEncodedValue();
        return name;
    }

    private sealed record Name(int Kind, byte[] Value)
    {
        public bool IsKnown => Kind is Email or Host or Uri or Address;

        public string Text { get; } = Encoding.Latin1.GetString(Value);
    }
}
