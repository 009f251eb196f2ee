using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Transforms;
using Yarp.ReverseProxy.Transforms.Builder;

namespace Tenure.AspNetCore;

/// <summary>Forwards requests to a leader or an owner, with YARP.</summary>
internal sealed class Forwarder : IDisposable
{
    private const string PrefixHeader = "X-Forwarded-Prefix";

    /// <summary>The address of a machine that is gone may drop packets. By the next attempt, another replica may lead.</summary>
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly RoutingContext _routing;
    private readonly IHttpForwarder _forwarder;
    private readonly HttpMessageInvoker _client;
    private readonly OutgoingLinks _links;
    private readonly HttpTransformer _transformer;

    public Forwarder(
        RoutingContext routing, IHttpForwarder forwarder, ITransformBuilder transforms, ReplicaKey key,
        IServer server, IOptions<KestrelServerOptions> kestrelOptions)
    {
        // Beside another server, as in a test, the application's code for Kestrel has never run, and may lack its certificate.
        KestrelServerOptions kestrel = server.GetType().Assembly == typeof(KestrelServerOptions).Assembly ? kestrelOptions.Value : new();
        _routing = routing;
        _forwarder = forwarder;
        _client = new HttpMessageInvoker(CreateHandler(routing.Options, kestrel));
        Introducer? introducer = routing.IsGateway ? null : new(routing.Election, key, routing.Failures);
        _links = new OutgoingLinks(CreateHandler(routing.Options, kestrel), introducer, routing.Failures);
        // A receiver that restores no request must still see the client's host: its host filter and its URLs depend on it.
        _transformer = transforms.Create(context => context
            .AddOriginalHost(true)
            // AddXForwarded does the same, but its signature differs between the supported versions of YARP.
            .AddXForwardedFor().AddXForwardedHost().AddXForwardedProto().AddXForwardedPrefix().AddRequestHeaderRemove("Forwarded")
            .AddRequestTransform(ApplyAttempt)
            .AddRequestTransform(PreventResending)
            .AddResponseTransform(OnResponse));
    }

    public async Task<ForwardResult> ForwardAsync(
        HttpContext context, Destination destination, RouteMark mark, long number, WaitBudget budget)
    {
        HttpVersionPolicy policy = VersionPolicyOf(context.Request);
        if (policy == HttpVersionPolicy.RequestVersionExact)
            destination = destination with { Address = await FindGrpcAddressAsync(context, destination.Address, budget) };
        Receiver receiver = new(destination.Address, policy);
        Link link = _links.Enter(receiver, context.Request.Headers.Host);
        using ForwardAttempt attempt = new(destination, receiver, link, budget) { Mark = (mark.Header, number) };
        Task<Introduction?> ready = link.WaitAsync().WaitAsync(attempt.ConnectTimeout);
        await ((Task)ready).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (ready.IsCanceled || await ready is not { } introduction) return ForwardResult.Unsent;
        if (introduction is not Introduction.Accepted && !_routing.MayForwardUnsigned(Arrival.Of(context).Scheme))
            return ForwardResult.Refused;

        using ForwardedBody body = new(context.Request, _routing.IsGateway);
        attempt.Client = introduction switch
        {
            Introduction.Accepted accepted =>
                accepted.Ticket.Sign(ClientRequest.Of(context.Request, destination, mark, _routing.Ports.Current)),
            Introduction.Unconfirmed => Introduction.Unknown,
            _ => null,
        };
        context.Features.Set(attempt);
        // The request may wait in the receiver, which gives up first, and only then does the time of its endpoint begin.
        TimeSpan silence = budget.Left + WaitBudget.Margin + _routing.Options.IdleLimit;
        // With HTTP/2, the GET request of a WebSocket would become a CONNECT request, which MapGet refuses.
        Version? version = context.Features.Get<IHttpUpgradeFeature>()?.IsUpgradableRequest == true ? HttpVersion.Version11 : null;
        ForwarderRequestConfig config = new() { ActivityTimeout = silence, Version = version, VersionPolicy = receiver.VersionPolicy };
        // YARP takes any other status for a response. The receiver's middleware sets it again.
        int status = context.Response.StatusCode;
        context.Response.StatusCode = StatusCodes.Status200OK;
        await _forwarder.SendAsync(
            context, receiver.Address.AbsoluteUri, _client, config, _transformer, attempt.ConnectTimeout);
        if (context.Response.HasStarted || context.GetForwarderErrorFeature() is not { } error) return ForwardResult.Sent;

        // The next process at this address knows nothing of the link.
        bool isConnectFailure = IsConnectFailure(error.Exception);
        if (isConnectFailure) _links.Remove(receiver, link);
        // The handler connects again only if that is safe, but it may have used up a part of the body.
        bool mayRepeat = isConnectFailure && Arrival.Of(context).Body is null or { IsWhole: true };
        if (attempt.HasConnection && !mayRepeat) return ForwardResult.Sent;
        context.Response.StatusCode = status;
        context.Features.Set<IForwarderErrorFeature>(null);
        return ForwardResult.Unsent;
    }

    /// <summary>Returns a request for an election's <see cref="LeaseStamp"/>, which may outlive the client's.</summary>
    public Func<string, CancellationToken, Task<string?>> PrepareStampRequest(HttpRequest request, Uri published)
    {
        HttpVersionPolicy policy =
            IsOnOtherPlainPort(request.HttpContext, published) ? HttpVersionPolicy.RequestVersionOrLower : VersionPolicyOf(request);
        string? host = request.Headers.Host;
        return (election, timeout) => _links.RequestStampAsync(new Receiver(published, policy), host, election, timeout);
    }

    public void Dispose()
    {
        _links.Dispose();
        _client.Dispose();
    }

    /// <summary>The handler reverses what Kestrel does with each header and trailer, so their bytes pass unchanged.</summary>
    private static SocketsHttpHandler CreateHandler(LeaderEndpointOptions options, KestrelServerOptions kestrel)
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

        HeaderEncodingSelector<HttpRequestMessage>? ofResponses = handler.ResponseHeaderEncodingSelector;
        handler.ResponseHeaderEncodingSelector = (name, request) =>
            ofResponses?.Invoke(name, request) ?? kestrel.ResponseHeaderEncodingSelector(name);

        // The handler cannot send a header without asking for its encoding, and asks only when it has a connection.
        HeaderEncodingSelector<HttpRequestMessage>? configured = handler.RequestHeaderEncodingSelector;
        handler.RequestHeaderEncodingSelector = (name, request) =>
        {
            if (request.Options.TryGetValue(ForwardAttempt.Key, out ForwardAttempt? attempt)) attempt.Connected();
            // By default Kestrel accepts UTF-8, but the handler would send only ASCII.
            return configured?.Invoke(name, request) ?? kestrel.RequestHeaderEncodingSelector(name) ?? Encoding.UTF8;
        };
        return handler;
    }

    /// <summary>
    /// Requires the exact version of HTTP for gRPC, and allows a lower one otherwise. gRPC needs HTTP/2, which cannot be negotiated
    /// without TLS.
    /// </summary>
    private HttpVersionPolicy VersionPolicyOf(HttpRequest request)
    {
        bool isGrpc = request.Protocol == HttpProtocol.Http2
            && request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true;
        // A replica forwards gRPC-Web as it has arrived. That needs HTTP/2 only on a port that cannot negotiate another version.
        if (!_routing.IsGateway && Arrival.Of(request.HttpContext) is { IsGrpcWeb: true } web)
            isGrpc &= web.Protocol == HttpProtocol.Http2 && web.Scheme == Uri.UriSchemeHttp;
        return isGrpc ? HttpVersionPolicy.RequestVersionExact : HttpVersionPolicy.RequestVersionOrLower;
    }

    /// <summary>
    /// Without TLS, a port serves either gRPC or HTTP/1, and a replica publishes the second kind. So gRPC goes to the receiver's
    /// port that corresponds to the client's, unless a proxy or a translation hides the receiver's ports.
    /// </summary>
    private async Task<Uri> FindGrpcAddressAsync(HttpContext context, Uri published, WaitBudget budget)
    {
        if (!IsOnOtherPlainPort(context, published)) return published;

        Receiver receiver = new(published, HttpVersionPolicy.RequestVersionOrLower);
        Link link = _links.Enter(receiver, context.Request.Headers.Host);
        link.Requests.Leave();
        Task<Introduction?> ready = link.WaitAsync().WaitAsync(budget.Left + (WaitBudget.Margin / 2));
        await ((Task)ready).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Introduction? introduction = ready.IsCompletedSuccessfully ? await ready : null;
        // This link carries no request whose refusal would replace it.
        if (introduction is Introduction.Unconfirmed) _links.Remove(receiver, link);
        if (introduction is not Introduction.Accepted(_, var ports)) return published;

        int port = ServerPorts.Translate(Arrival.Of(context).LocalPort, _routing.Ports.Current, ports);
        bool isDirect = ports.Any(each => each.Number == published.Port) && ports.Any(each => each.Number == port);
        return isDirect ? new UriBuilder(published) { Port = port }.Uri : published;
    }

    private bool IsOnOtherPlainPort(HttpContext context, Uri published)
    {
        Arrival arrival = Arrival.Of(context);
        bool isOnOtherPort = _routing.Ports.Current.Length > 1 && _routing.Address is { } address && arrival.LocalPort != address.Port;
        return isOnOtherPort && published.Scheme == Uri.UriSchemeHttp && arrival.Scheme == Uri.UriSchemeHttp;
    }

    private static ValueTask ApplyAttempt(RequestTransformContext context)
    {
        ForwardAttempt attempt = context.HttpContext.Features.GetRequiredFeature<ForwardAttempt>();
        Destination destination = attempt.Destination;
        HttpRequestMessage request = context.ProxyRequest;
        request.Options.Set(ForwardAttempt.Key, attempt);
        request.RequestUri = destination.UriWith(context.HttpContext.Request.QueryString);
        request.Headers.Add(attempt.Mark.Header, attempt.Mark.Number.ToString(CultureInfo.InvariantCulture));
        request.Headers.Add(WaitBudget.Header, attempt.Budget.HeaderValue);
        if (attempt.Client is not null) request.Headers.Add(ClientRequest.Header, attempt.Client);
        request.Headers.Remove(PrefixHeader);
        if (destination.Prefix.HasValue) request.Headers.Add(PrefixHeader, destination.Prefix.ToUriComponent());
        return ValueTask.CompletedTask;
    }

    private ValueTask OnResponse(ResponseTransformContext context)
    {
        HttpContext http = context.HttpContext;
        ForwardAttempt attempt = http.Features.GetRequiredFeature<ForwardAttempt>();
        // A server that stops completes the responses that it has begun.
        attempt.LeaveLink();
        if (context.ProxyResponse is not { } response) return ValueTask.CompletedTask;

        // The receiver could not verify the request, so the next one needs a new introduction.
        if (http.Response.Headers.Remove(Introduction.Header)) _links.Remove(attempt.Receiver, attempt.Link);
        else if (!_routing.IsGateway) Arrival.Of(http).OwnerHeaders.Prefer(response);
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Keeps the HTTP handler from repeating an unsafe request. If the leader closes the connection without a response, the handler sends
    /// the request again, unless it has content and does not expect <c>100 Continue</c>. A leader that died while it served the request
    /// would then seem never to have received it. Only the safe methods may run twice (RFC 9110, 9.2.1).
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
    /// Whether a request has failed before it had a connection. The handler reports its own connect timeout as a cancellation with a
    /// <see cref="TimeoutException"/> inside. It does not wrap the error of a connection that is reset before its first use.
    /// </summary>
    public static bool IsConnectFailure(Exception? exception) =>
        exception is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError }
            or SocketException { SocketErrorCode: SocketError.NotConnected }
            or OperationCanceledException { InnerException: TimeoutException };
}

internal enum ForwardResult
{
    /// <summary>The response is the receiver's, or has the status of a failure.</summary>
    Sent,

    /// <summary>Nothing was sent, so the request can be retried.</summary>
    Unsent,

    /// <summary>Nothing was sent, because the request could gain the rights of another port.</summary>
    Refused,
}
