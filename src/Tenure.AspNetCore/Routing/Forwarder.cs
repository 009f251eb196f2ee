using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Transforms;
using Yarp.ReverseProxy.Transforms.Builder;

namespace Tenure.AspNetCore;

/// <summary>Forwards requests to a leader or an owner, with YARP.</summary>
internal sealed class Forwarder : IDisposable
{
    /// <summary>The address of a machine that is gone may drop packets. By the next attempt, another replica may lead.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly IHttpForwarder _forwarder;
    private readonly HttpMessageInvoker _client;
    private readonly HttpTransformer _transformer;
    private readonly TimeSpan _timeout;

    public Forwarder(IHttpForwarder forwarder, ITransformBuilder transforms, LeaderEndpointOptions options)
    {
        SocketsHttpHandler handler = new()
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            AutomaticDecompression = DecompressionMethods.None,
            EnableMultipleHttp2Connections = true,
            ActivityHeadersPropagator = new ReverseProxyPropagator(DistributedContextPropagator.Current),
            ConnectTimeout = ConnectTimeout,
        };
        options.ConfigureHandler?.Invoke(handler);
        _forwarder = forwarder;
        _client = new HttpMessageInvoker(handler);
        _timeout = options.Timeout;
        // The leader must see the host that the client requested: its host filter and the links that it creates depend on it.
        _transformer = transforms.Create(context => context.AddOriginalHost(true).AddRequestTransform(PreventResending));
    }

    /// <summary>Returns false if no connection could be opened. Nothing was sent then, so the request can be retried.</summary>
    public async Task<bool> TryForwardAsync(HttpContext context, Uri address, RouteMark mark, long number)
    {
        context.Request.Headers[mark.Header] = number.ToString(CultureInfo.InvariantCulture);
        // gRPC needs HTTP/2, which cannot be negotiated without TLS.
        bool isGrpc = context.Request.Protocol == HttpProtocol.Http2
            && context.Request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true;
        ForwarderRequestConfig config = new()
        {
            ActivityTimeout = _timeout,
            VersionPolicy = isGrpc ? HttpVersionPolicy.RequestVersionExact : null,
        };
        await _forwarder.SendAsync(context, address.AbsoluteUri, _client, config, _transformer);
        context.Request.Headers.Remove(mark.Header);

        if (context.Response.HasStarted || !IsConnectFailure(context.GetForwarderErrorFeature()?.Exception)) return true;
        context.Response.StatusCode = StatusCodes.Status200OK;
        context.Features.Set<IForwarderErrorFeature>(null);
        return false;
    }

    public void Dispose() => _client.Dispose();

    /// <summary>
    /// If the leader closes the connection without a response, the handler sends the request again, unless it has content
    /// and does not expect <c>100 Continue</c>. A leader that died while it served the request would then seem never to
    /// have received it. Only the safe methods may run twice (RFC 9110, 9.2.1).
    /// </summary>
    private static ValueTask PreventResending(RequestTransformContext context)
    {
        HttpRequestMessage request = context.ProxyRequest;
        if (request.Method.Method is "GET" or "HEAD" or "OPTIONS" or "TRACE" or "CONNECT") return ValueTask.CompletedTask;
        request.Headers.Remove(HeaderNames.Expect);
        // YARP adds empty content for this header, and accepts no content of ours.
        if (request.Content is null) RequestTransform.AddHeader(context, HeaderNames.ContentLength, "0");
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// The handler reports its own connect timeout as a cancellation with a <see cref="TimeoutException"/> inside. It does not wrap
    /// the error of a connection that is reset before its first use.
    /// </summary>
    private static bool IsConnectFailure(Exception? exception) =>
        exception is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError }
            or SocketException { SocketErrorCode: SocketError.NotConnected }
            or OperationCanceledException { InnerException: TimeoutException };
}
