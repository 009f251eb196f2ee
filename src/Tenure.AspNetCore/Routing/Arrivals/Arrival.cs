using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Tenure.AspNetCore;

/// <summary>A request as it was before the application's middleware changed it.</summary>
internal sealed class Arrival
{
    private readonly KeyValuePair<string, StringValues>[] _headers;

    private Arrival(HttpContext context)
    {
        HttpRequest request = context.Request;
        Scheme = request.Scheme;
        Protocol = request.Protocol;
        Method = request.Method;
        Path = request.Path;
        Query = request.QueryString;
        RawTarget = context.Features.Get<IHttpRequestFeature>()?.RawTarget;
        _headers = [.. request.Headers];
        Endpoint = new SelectedEndpoint(request);
        ResponseBody = context.Features.Get<IHttpResponseBodyFeature>();

        ConnectionInfo connection = context.Connection;
        RemoteAddress = connection.RemoteIpAddress;
        RemotePort = connection.RemotePort;
        LocalAddress = connection.LocalIpAddress;
        LocalPort = connection.LocalPort;
        Tls = context.Features.Get<ITlsConnectionFeature>();
    }

    public long Timestamp { get; } = Stopwatch.GetTimestamp();

    public string Scheme { get; }

    public string Protocol { get; }

    public string Method { get; }

    public PathString Path { get; }

    public QueryString Query { get; }

    public string? RawTarget { get; }

    public SelectedEndpoint Endpoint { get; }

    public IEnumerable<string> HeaderNames => _headers.Select(header => header.Key);

    public IPAddress? RemoteAddress { get; }

    public int RemotePort { get; }

    public IPAddress? LocalAddress { get; }

    public int LocalPort { get; }

    /// <summary>Middleware may still ask the client for its certificate, so that is read later.</summary>
    public ITlsConnectionFeature? Tls { get; }

    /// <summary>Null if the request has none.</summary>
    public ArrivedBody? Body { get; private init; }

    public IHttpResponseBodyFeature? ResponseBody { get; }

    /// <summary>Whether the client has sent gRPC-Web, which UseGrpcWeb presents as gRPC over HTTP/2.</summary>
    public bool IsGrpcWeb => Header("Content-Type").ToString().StartsWith("application/grpc-web", StringComparison.OrdinalIgnoreCase);

    public OwnerHeaders OwnerHeaders { get; } = new();

    /// <summary>Whether another replica has forwarded the request, and it has the client's connection again.</summary>
    public bool IsRestored { get; private init; }

    /// <summary>Call it before all other middleware.</summary>
    public static void Capture(HttpContext context, bool isRestored)
    {
        Arrival arrival = new(context) { Body = ArrivedBody.Wrap(context), IsRestored = isRestored };
        arrival.OwnerHeaders.Watch(context.Response);
        context.Features.Set(arrival);
        context.Features.Set<IEndpointFeature>(arrival.Endpoint);
    }

    public static Arrival Of(HttpContext context) => context.Features.Get<Arrival>() ?? new Arrival(context);

    public StringValues Header(string name) =>
        Array.Find(_headers, header => header.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
}
