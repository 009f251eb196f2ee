using System.Net;

namespace Tenure.Connections;

/// <summary>
/// The address of a proxy, read by the rules of Go's clients. User and password are stored separately, because the
/// framework shows the address in its messages.
/// </summary>
internal sealed record ProxyAddress(Uri Uri, NetworkCredential? Credential)
{
    /// <summary>
    /// Reads an address; without a scheme it means http. The error message does not repeat the text, because it may
    /// contain a password.
    /// </summary>
    /// <exception cref="FormatException">The text is not the address of a proxy.</exception>
    public static ProxyAddress Parse(string text)
    {
        if (!Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : "http://" + text, UriKind.Absolute, out Uri? proxy)
            || proxy.Scheme is not ("http" or "https" or "socks5" or "socks5h"))
            throw new FormatException("it must be a proxy's address, such as http://proxy.example:3128");
        string scheme = proxy.Scheme == "socks5h" ? "socks5" : proxy.Scheme; // .NET always lets the proxy resolve names.
        string[] parts = [.. proxy.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString), ""];
        return new ProxyAddress(
            new UriBuilder(proxy) { Scheme = scheme, UserName = "", Password = "" }.Uri,
            proxy.UserInfo == "" ? null : new NetworkCredential(parts[0], parts[1]));
    }

    /// <summary>Sends all requests through this proxy, even requests for this machine.</summary>
    public WebProxy ToProxy() => new(Uri, BypassOnLocal: false) { Credentials = Credential };
}
