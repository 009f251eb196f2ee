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

namespace Tenure.Server.Grpc;

/// <summary>
/// Kestrel with a table of methods. gRPC uses HTTP/2. Without TLS, a client must know that in advance. HTTP/1.1 offers
/// some pages, and the same methods with JSON messages.
/// </summary>
internal sealed class GrpcHost : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly EtcdServerOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly HttpDoor _door;
    private readonly GrpcTraffic _traffic;
    private readonly KestrelServer _kestrel;
    private readonly KestrelServer _http1;

    public GrpcHost(EtcdServerOptions options, TimeProvider time, ILoggerFactory loggers, GrpcTraffic? traffic = null)
    {
        _traffic = traffic ?? new GrpcTraffic();
        _options = options;
        _time = time;
        _logger = loggers.CreateLogger<GrpcHost>();
        _door = new HttpDoor(time);
        ClientListener.Factory listeners = new(
            new SocketTransportFactory(Options.Create(new SocketTransportOptions()), loggers),
            new ClientConnections(options.MaxConnections, options.MaxCallBytes, options.MaxWaitingBytes, time, _logger));
        _kestrel = new KestrelServer(Options.Create(Http2Options()), listeners, loggers);
        _http1 = new KestrelServer(Options.Create(Http1Options()), _door, loggers);
    }

    /// <summary>The addresses where clients are served, with the actual ports. They are known after the start.</summary>
    public IReadOnlyList<IPEndPoint> Endpoints { get; private set; } = [];

    /// <exception cref="ListenException">The server cannot listen on an address. The message says which, and why.</exception>
    public async Task StartAsync(
        IReadOnlyCollection<GrpcMethod> methods, IReadOnlyDictionary<string, RequestDelegate> pages, CallRules rules, CancellationToken cancellation)
    {
        CallDispatcher calls = new(methods, rules, _time, _logger, _stopping.Token);
        HttpApplication application = new(pages, new JsonGateway(methods, calls, _traffic.MostBytes));
        try
        {
            await _http1.StartAsync(application, cancellation);
            await _kestrel.StartAsync(new GrpcApplication(calls, _traffic, application), cancellation);
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            throw new ListenException(Explain(exception), exception);
        }

        Endpoints = BoundEndpoints();
        _logger.Listening(string.Join(", ", Endpoints));
    }

    /// <summary>Ends long calls, now and as soon as they come, and goes on with everything else.</summary>
    public Task EndLongCallsAsync() => _stopping.CancelAsync();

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
        foreach (IPEndPoint endpoint in _options.Listen.Union(_options.ListenWithTls))
        {
            kestrel.Listen(endpoint, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                if (_options.ListenWithTls.Contains(endpoint))
                    listen.Use(new TlsDoor(_options.Tls!, _options.Listen.Contains(endpoint), _time, _logger).Guard);
                listen.Use(_door.Guard);
                listen.Use(OpenCalls.Guard);
            });
        }

        KestrelServerLimits limits = kestrel.Limits;
        // Clients keep idle connections for their next call. With an infinite timeout, Kestrel would close some of them
        // at its next heartbeat.
        limits.KeepAliveTimeout = TimeSpan.FromDays(1);
        limits.Http2.MaxStreamsPerConnection = _options.MaxCallsPerConnection;
        // The largest message fits into the window, so it never needs an additional round trip.
        limits.Http2.InitialStreamWindowSize = 2 * 1024 * 1024 + 1024;
        limits.Http2.InitialConnectionWindowSize = 8 * 1024 * 1024;
        // These pings notice a client that has disappeared without closing its connection, so that its watches can be
        // freed.
        limits.Http2.KeepAlivePingDelay = TimeSpan.FromSeconds(60);
        limits.Http2.KeepAlivePingTimeout = TimeSpan.FromSeconds(20);
        return kestrel;
    }

    /// <summary>Connections for this server come from the <see cref="HttpDoor"/>, so its own address is only a name.</summary>
    private static KestrelServerOptions Http1Options()
    {
        KestrelServerOptions kestrel = CommonOptions();
        kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http1);
        return kestrel;
    }

    private static KestrelServerOptions CommonOptions()
    {
        KestrelServerOptions kestrel = new() { AddServerHeader = false, AllowSynchronousIO = false };
        // A watch is one request with an endless answer, at any speed. So there are no limits for the size or rate of a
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
        return [.. bound!.Addresses.Select(address => new Uri(address)).Select(uri => new IPEndPoint(IPAddress.Parse(uri.Host), uri.Port))];
    }

    private string Explain(Exception failure)
    {
        string reason = failure.InnerException is AddressInUseException ? "the address is in use by another process" : failure.Message;
        return $"cannot listen on {string.Join(" and ", _options.Listen.Union(_options.ListenWithTls))}: {reason}";
    }
}

/// <summary>The server cannot listen on an address. The message can be shown to the user.</summary>
internal sealed class ListenException(string message, Exception cause) : Exception(message, cause);
