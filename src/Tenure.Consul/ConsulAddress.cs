using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Tenure.Consul;

/// <summary>The address of an agent.</summary>
/// <param name="Url">The URL for requests. For a Unix domain socket, only its scheme matters, which is http.</param>
/// <param name="Socket">The path of a Unix domain socket, or null for a TCP port.</param>
internal sealed record ConsulAddress(Uri Url, string? Socket)
{
    private const string SocketScheme = "unix://";

    /// <summary>The longest path of a socket on Linux, in bytes.</summary>
    private const int LongestSocket = 107;

    /// <summary>Reads an address. Without a scheme it means http, as for Consul's own client.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out ConsulAddress? address)
    {
        address = null;
        if (text.StartsWith(SocketScheme, StringComparison.OrdinalIgnoreCase))
        {
            string path = text[SocketScheme.Length..];
            if (Encoding.UTF8.GetByteCount(path) is 0 or > LongestSocket || path.Contains('\0', StringComparison.Ordinal)) return false;
            address = new ConsulAddress(new Uri("http://localhost"), path);
            return true;
        }

        string url = text.Contains("://", StringComparison.Ordinal) ? text : "http://" + text;
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? parsed)
            || parsed.Scheme is not ("http" or "https")
            || parsed is not { AbsolutePath: "/", Query: "", Fragment: "", UserInfo: "" }) return false;
        address = new ConsulAddress(parsed, null);
        return true;
    }

    public override string ToString() => Socket is null ? Url.GetLeftPart(UriPartial.Authority) : SocketScheme + Socket;
}
