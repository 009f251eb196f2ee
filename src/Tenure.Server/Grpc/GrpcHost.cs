using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Server.Connections;
using Tenure.Server.Http;
using Tenure.Store;

namespace Tenure.Server.Grpc;

/// <summary>
/// Kestrel with a table of methods. gRPC uses HTTP/2. Without TLS, a client must know that in advance. HTTP/1.1 offers
/// some pages, and the same methods with JSON messages.
/// </summary>
internal sealed class GrpcHost : IAsyncDisposable
{
    private const long MaxIdleBufferBytes = 32 << 20;

    private readonly CancellationTokenSource _stopping = new();
    private readonly EtcdServerOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly HttpMiddleware _middleware;
    private readonly GrpcTraffic _traffic;
    private readonly KestrelServer _kestrel;
    private readonly KestrelServer _http1;

    /// <param name="root">Returns the newest root of the store, if the methods have one.</param>
    public GrpcHost(
        EtcdServerOptions options,
        TimeProvider time,
        ILoggerFactory loggers,
        GrpcTraffic? traffic = null,
        Func<StoreRoot>? root = null)
    {
        _traffic = traffic ?? new GrpcTraffic();
        _options = options;
        _time = time;
        _logger = loggers.CreateLogger<GrpcHost>();
        _middleware = new HttpMiddleware(time);
        BlockPool buffers = new(Math.Min(options.MaxWaitingBytes / 8, MaxIdleBufferBytes));
        ClientListener.Factory listeners = new(
            new SocketTransportFactory(Options.Create(SocketOptionsBuilder.Create(buffers, StreamWindow / 2)), loggers),
            new ClientConnections(options, root ?? (() => StoreRoot.Empty), time, _logger));
        _kestrel = new KestrelServer(Options.Create(Http2Options()), listeners, loggers);
        _http1 = new KestrelServer(Options.Create(Http1Options()), _middleware, loggers);
    }

    /// <summary>The addresses where clients are served, with the actual ports. They are known after the start.</summary>
    public IReadOnlyList<IPEndPoint> Endpoints { get; private set; } = [];

    /// <summary>
    /// How much of a request Kestrel accepts before the call reads it, and so before it can be counted or refused. With
    /// enough memory the largest message fits, and needs no additional round trip.
    /// </summary>
    private int StreamWindow => (int)Math.Clamp(_options.MaxWaitingBytes / 384, 128 << 10, (2 << 20) + 1024);

    /// <exception cref="ListenException">The server cannot listen on an address. The message says which, and why.</exception>
    public async Task StartAsync(
        IReadOnlyCollection<GrpcMethod> methods,
        IReadOnlyDictionary<string, RequestDelegate> pages,
        CallRules rules,
        CancellationToken cancellationToken)
    {
        CallDispatcher calls = new(methods, rules, _time, _logger, _stopping.Token);
        HttpApplication application = new(pages, new JsonGateway(methods, calls, _traffic.MaxBytes));
        try
        {
            await _http1.StartAsync(application, cancellationToken);
            await _kestrel.StartAsync(new GrpcApplication(calls, _traffic, application), cancellationToken);
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            throw new ListenException(Explain(exception), exception);
        }

        Endpoints = BoundEndpoints();
        _logger.Listening(string.Join(
            ", ",
            Endpoints.Concat(_options.Listen.Union(_options.ListenWithTls).Where(endpoint => endpoint is not IPEndPoint))));
    }

    /// <summary>Accepts no new calls, ends long ones, and gives the others a moment to complete.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync();
        using CancellationTokenSource grace = new(_options.StopGrace, _time);
        await Task.WhenAll(_http1.StopAsync(grace.Token), _kestrel.StopAsync(grace.Token));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _http1.Dispose();
        _kestrel.Dispose();
        _stopping.Dispose();
    }

    private KestrelServerOptions Http2Options()
    {
        KestrelServerOptions kestrel = CommonOptions();
        kestrel.RequestHeaderEncodingSelector = IgnoredText.ForHeader;
        // If a proxy ends the TLS connection, requests contain https although this connection is not encrypted.
        kestrel.AllowAlternateSchemes = true;
        foreach (EndPoint endpoint in _options.Listen.Union(_options.ListenWithTls))
        {
            kestrel.Listen(endpoint, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                if (_options.KeepAlive is { } probes) listen.Use(probes.Wrap);
                if (_options.ListenWithTls.Contains(endpoint))
                    listen.Use(new TlsMiddleware(_options.Tls!, _options.Listen.Contains(endpoint), _time, _logger).Wrap);
                listen.Use(_middleware.Wrap);
                listen.Use(OpenCalls.Wrap);
            });
        }

        KestrelServerLimits limits = kestrel.Limits;
        // Clients keep idle connections for their next call. With an infinite timeout, Kestrel would close some of them
        // at its next heartbeat.
        limits.KeepAliveTimeout = TimeSpan.FromDays(1);
        // Further calls wait at the client. If they were accepted, the client would lose its connection for their
        // memory.
        limits.Http2.MaxStreamsPerConnection =
            (int)Math.Clamp(_options.MaxCallBytes / (CallMemory.OfCall + 2000), 1, _options.MaxCallsPerConnection);
        limits.Http2.InitialStreamWindowSize = StreamWindow;
        limits.Http2.InitialConnectionWindowSize = Math.Min(8 * StreamWindow, 8 << 20);
        if (_options.KeepAlive is { } keepAlive) (limits.Http2.KeepAlivePingDelay, limits.Http2.KeepAlivePingTimeout) = keepAlive;
        return kestrel;
    }

    /// <summary>Connections for this server come from the <see cref="HttpMiddleware"/>, so its own address is only a name.</summary>
    private static KestrelServerOptions Http1Options()
    {
        KestrelServerOptions kestrel = CommonOptions();
        kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http1);
        return kestrel;
    }

    private static KestrelServerOptions CommonOptions()
    {
        KestrelServerOptions kestrel = new() { AddServerHeader = false, AllowSynchronousIO = false };
        // A watch is one request with an endless response, at any speed. So there are no limits for the size or rate of a
        // call, only for messages and by flow control.
        KestrelServerLimits limits = kestrel.Limits;
        limits.MaxRequestBodySize = null;
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null;
        limits.MaxConcurrentConnections = null;
        return kestrel;
    }

    private IReadOnlyList<IPEndPoint> BoundEndpoints()
    {
        IServerAddressesFeature? bound = _kestrel.Features.Get<IServerAddressesFeature>();
        return [.. bound!.Addresses
            .Where(address => !address.Contains("://unix:", StringComparison.Ordinal))
            .Select(address => new Uri(address))
            .Select(uri => new IPEndPoint(IPAddress.Parse(uri.Host), uri.Port))];
    }

    private string Explain(Exception failure)
    {
        string reason = failure.InnerException is AddressInUseException ? "the address is in use by another process" : failure.Message;
        return $"cannot listen on {string.Join(" and ", _options.Listen.Union(_options.ListenWithTls))}: {reason}";
    }
}

/// <summary>The server cannot listen on an address. The message can be shown to the user.</summary>
internal sealed class ListenException(string message, Exception cause) : Exception(message, cause);
