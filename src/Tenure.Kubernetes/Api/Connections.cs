using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using Tenure.Certificates;
using Tenure.Connections;
using Tenure.Kubernetes.Configuration;

namespace Tenure.Kubernetes.Api;

/// <summary>
/// One candidate's connections to the API server, with its credentials. They use HTTP/1.1, with one request at a time
/// on each connection. So a connection that hangs affects only one request. It closes when that request times out, and
/// the next request opens another.
/// </summary>
/// <param name="access">How to reach the server.</param>
internal sealed class Connections(Access access) : IDisposable
{
    /// <summary>
    /// After so many seconds without data, a connection checks whether the other end still exists, because a watch may
    /// be silent for a long time.
    /// </summary>
    private const int KeepAliveSeconds = 10;

    private const int KeepAliveProbes = 3;

    private readonly Lock _gate = new();
    private HttpClient? _former;
    private RenewalHttpClient? _http;
    private OwnCertificate? _shown;
    private bool _isOver;

    /// <summary>Returns when the first part of the response has arrived.</summary>
    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, bool isRenewal, CancellationToken cancellationToken)
    {
        Credentials credentials = await access.ReadCredentialsAsync(cancellationToken);
        (request.Version, request.VersionPolicy) = (HttpVersion.Version11, HttpVersionPolicy.RequestVersionExact);
        request.Headers.Host = access.TlsServerName;
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("tenure", null));
        if (credentials.Token is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        foreach ((string header, string value) in access.Impersonation) request.Headers.TryAddWithoutValidation(header, value);
        RenewalHttpClient http = Showing(credentials.Certificate);
        HttpResponseMessage response = isRenewal
            ? await http.SendRenewalAsync(request, cancellationToken)
            : await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if (response.StatusCode == HttpStatusCode.Unauthorized) access.Plugin?.Refused(credentials);
        return response;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isOver = true;
            _http?.Dispose();
            _former?.Dispose();
        }
    }

    /// <summary>
    /// Returns a client with this certificate. A certificate belongs to a connection, so a new certificate needs new
    /// connections. Requests on the old connections may finish.
    /// </summary>
    private RenewalHttpClient Showing(OwnCertificate? certificate)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isOver, this);
            if (_http is not null && certificate == _shown) return _http;
            _former?.Dispose();
            (_former, _shown) = (_http, certificate);
            return _http = new RenewalHttpClient(Handler(certificate)) { BaseAddress = access.Server, Timeout = Timeout.InfiniteTimeSpan };
        }
    }

    private SocketsHttpHandler Handler(OwnCertificate? certificate) => new()
    {
        SslOptions = Tls.Options(access.Authorities, certificate),
        Proxy = access.Proxy,
        ConnectCallback = ConnectAsync,
        ActivityHeadersPropagator = null, // Otherwise each renewal would start a trace.
        AllowAutoRedirect = false,
        UseCookies = false,
        RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8, // Names of users and groups may contain any letters.
    };

    private static ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
        return SocketStream.ConnectAsync(socket, context.DnsEndPoint, cancellationToken);
    }
}
