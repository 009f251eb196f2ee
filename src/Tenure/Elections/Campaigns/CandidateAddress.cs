namespace Tenure;

/// <summary>
/// Publishes a candidate's address as the end of its name: <c>web-1@http://10.0.0.5:8080/</c>. Every backend
/// stores the name, so no backend and no stored format has to know about addresses.
/// </summary>
internal static class CandidateAddress
{
    /// <summary>
    /// Whether a URL is absolute, and has no user, query or fragment. Everybody who can read the election sees the address, so it must
    /// not contain a password.
    /// </summary>
    public static bool IsValid(Uri address) =>
        address is { IsAbsoluteUri: true, Host.Length: > 0, UserInfo: "", Query: "", Fragment: "" } && !address.AbsoluteUri.Contains('@');

    /// <summary>Whether the host represents all addresses of a machine. A server can listen there, but no client can connect.</summary>
    public static bool IsWildcard(Uri address) => address.Host is "0.0.0.0" or "[::]";

    public static string Join(string name, Uri? address) =>
        address is not null && IsValid(address) ? $"{name}@{address.AbsoluteUri}" : name;

    public static string NameOf(string candidateId) => Of(candidateId) is null ? candidateId : candidateId[..candidateId.LastIndexOf('@')];

    /// <summary>Returns null if the name does not end with an address.</summary>
    public static Uri? Of(string candidateId)
    {
        int at = candidateId.LastIndexOf('@');
        return at >= 0 && Uri.TryCreate(candidateId[(at + 1)..], UriKind.Absolute, out Uri? address) && IsValid(address) ? address : null;
    }
}
