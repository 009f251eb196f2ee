using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Tenure.Connections;

/// <summary>An HTTP client that can also send renewals while the thread pool is starved: see <see cref="StarvationFallback"/>.</summary>
/// <param name="handler">Its TLS options and its proxy also apply to the fallback.</param>
/// <param name="unixSocket">The path of the socket to which the handler connects, if any.</param>
/// <param name="maxFallbacks">How many connections the fallback has at a time. Further renewals wait for their turn.</param>
/// <param name="addresses">The order of addresses that the handler follows.</param>
internal sealed class RenewalHttpClient(
    SocketsHttpHandler handler, string? unixSocket = null, int maxFallbacks = int.MaxValue, HostAddresses? addresses = null)
    : HttpClient(handler)
{
    private readonly SemaphoreSlim _fallbacks = new(maxFallbacks);

    /// <summary>Sends a request that the server may safely receive twice, and returns the whole response.</summary>
    /// <param name="request">Its content must be in memory.</param>
    /// <param name="cancellationToken">Must carry the attempt's timeout.</param>
    public async Task<HttpResponseMessage> SendRenewalAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Copy the request first, because the handler changes it on another thread.
        byte[] body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        Uri url = BaseAddress is null ? request.RequestUri! : new Uri(BaseAddress, request.RequestUri!);
        Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase) { ["Host"] = HostAndPort(url) };
        foreach (HttpHeaders? source in (HttpHeaders?[])[DefaultRequestHeaders, request.Headers, request.Content?.Headers])
        {
            if (source is null) continue;
            foreach ((string name, HeaderStringValues values) in source.NonValidated) headers[name] = values.ToString();
        }

        (headers["Content-Length"], headers["Connection"]) = ($"{body.Length}", "close");
        string method = request.Method.Method;
        string serverName = request.Headers.Host ?? DefaultRequestHeaders.Host ?? url.IdnHost;
        return await StarvationFallback.SendAsync(token => SendAsync(request, token), SendInTurn, cancellationToken);

        HttpResponseMessage SendInTurn(CancellationToken token)
        {
            _fallbacks.Wait(token);
            try
            {
                return SendBlocking(method, url, serverName, headers, body, token);
            }
            finally
            {
                _fallbacks.Release();
            }
        }
    }

    private static string HostAndPort(Uri url) => $"{(url.HostNameType == UriHostNameType.IPv6 ? url.Host : url.IdnHost)}:{url.Port}";

    private HttpResponseMessage SendBlocking(
        string method, Uri url, string serverName, Dictionary<string, string> headers, byte[] body, CancellationToken cancellationToken)
    {
        Uri? proxy = unixSocket is null && handler.Proxy is { } proxies && !proxies.IsBypassed(url) ? proxies.GetProxy(url) : null;
        if (proxy is { Scheme: not ("http" or "https") }) throw new NotSupportedException("Only the usual client can use a SOCKS proxy.");
        EndPoint server = unixSocket is null ? BlockingConnection.EndPointOf(proxy ?? url) : new UnixDomainSocketEndPoint(unixSocket);
        using BlockingConnection connection = new(server, cancellationToken, addresses);
        if (proxy is { Scheme: "https" }) connection.Secure(handler.SslOptions, proxy.IdnHost, SslApplicationProtocol.Http11);

        string target = url.PathAndQuery;
        if (url.Scheme == Uri.UriSchemeHttps)
        {
            if (proxy is not null) OpenTunnel(connection.Stream, proxy, HostAndPort(url));
            connection.Secure(handler.SslOptions, serverName, SslApplicationProtocol.Http11);
        }
        else if (proxy is not null)
        {
            target = $"http://{HostAndPort(url)}{target}";
            AuthorizeAt(proxy, headers);
        }

        Http1.WriteRequest(connection.Stream, method, target, headers, body);
        return Http1.ReadResponse(new BufferedStream(connection.Stream));
    }

    private void OpenTunnel(Stream stream, Uri proxy, string server)
    {
        Dictionary<string, string> headers = new() { ["Host"] = server };
        AuthorizeAt(proxy, headers);
        Http1.WriteRequest(stream, "CONNECT", server, headers, []);
        using HttpResponseMessage response = Http1.ReadHead(stream);
        response.EnsureSuccessStatusCode();
    }

    private void AuthorizeAt(Uri proxy, Dictionary<string, string> headers)
    {
        if (handler.Proxy!.Credentials?.GetCredential(proxy, "Basic") is NetworkCredential user)
            headers["Proxy-Authorization"] = "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user.UserName}:{user.Password}"));
    }
}
