using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Tenure.AspNetCore;

/// <summary>
/// What the sender's middleware and the forwarding change in a request. The receiver undoes it before its own middleware,
/// which then sees the request as if the client had connected to it. Replicas of different versions exchange this as JSON.
/// </summary>
/// <param name="Scheme">The scheme of the client's connection.</param>
/// <param name="RemoteAddress">Null on a Unix socket, like the local one.</param>
/// <param name="RemotePort">The client's port.</param>
/// <param name="LocalAddress">The sender's address on that connection.</param>
/// <param name="LocalPort">The sender's port on that connection.</param>
/// <param name="Ports">All ports of the sender's server.</param>
/// <param name="Certificate">The client's certificate, which the sender's server has accepted.</param>
/// <param name="Method">Null if it is unchanged, like the path, the query and the target.</param>
/// <param name="Path">The path before the sender's middleware.</param>
/// <param name="Query">The query before the sender's middleware.</param>
/// <param name="RawTarget">The path and the query as the client has encoded them.</param>
/// <param name="Headers">The client's values of each header that has changed; none if it has not sent that header.</param>
internal sealed record ClientRequest(
    string Scheme,
    string? RemoteAddress,
    int RemotePort,
    string? LocalAddress,
    int LocalPort,
    ServerPort[] Ports,
    byte[]? Certificate,
    string? Method,
    string? Path,
    string? Query,
    string? RawTarget,
    Dictionary<string, string?[]> Headers)
{
    /// <summary>Has the request with its signature: see <see cref="Ticket"/>.</summary>
    public const string Header = "Tenure-Client";

    /// <summary>The sender sets these, and so may a proxy between the replicas.</summary>
    private static readonly string[] ProxyHeaders =
        ["Host", "Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Prefix", "X-Forwarded-Proto"];

    /// <summary>YARP does not forward these.</summary>
    private static readonly string[] DroppedHeaders = ["Proxy-Authorization", "Upgrade-Insecure-Requests"];

    /// <summary>These describe the connection between the replicas, or the wait for an owner.</summary>
    private static readonly string[] HopHeaders = ["Connection", "TE", "Transfer-Encoding", "Upgrade", WaitBudget.Header];

    /// <summary>The default encoder writes six bytes for each ampersand of a query. This JSON is never part of a page.</summary>
    private static readonly ClientRequestJson Compact = new(new JsonSerializerOptions
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    /// <param name="request">The request as it is forwarded.</param>
    /// <param name="destination">Where it goes.</param>
    /// <param name="mark">The mark of its route.</param>
    /// <param name="ports">The ports of this server.</param>
    public static ClientRequest Of(HttpRequest request, Destination destination, RouteMark mark, ServerPort[] ports)
    {
        Arrival arrival = Arrival.Of(request.HttpContext);
        Dictionary<string, string?[]> headers = arrival.HeaderNames.Concat(request.Headers.Keys)
            .Where(IsChanged)
            .Concat(ProxyHeaders)
            .Except([.. ForwardedBody.Headers, .. HopHeaders, mark.Header], StringComparer.OrdinalIgnoreCase)
            .ToDictionary(name => name, name => arrival.Header(name).ToArray());

        bool isRerouted = arrival.Endpoint.FollowsEffect;
        Uri sent = destination.UriWith(request.QueryString);
        return new ClientRequest(
            arrival.Scheme,
            arrival.RemoteAddress?.ToString(),
            arrival.RemotePort,
            arrival.LocalAddress?.ToString(),
            arrival.LocalPort,
            ports,
            arrival.Tls?.ClientCertificate?.RawData,
            isRerouted ? null : IfChanged(arrival.Method, request.Method),
            destination.RestoresPath ? IfChanged(arrival.Path.Value, destination.Path.Value) : null,
            IfChanged((isRerouted ? request.QueryString : arrival.Query).Value, sent.Query),
            destination.RestoresPath ? IfChanged(arrival.RawTarget, sent.PathAndQuery) : null,
            headers);

        // HttpClient joins the lines of a repeated header.
        bool IsChanged(string name) => arrival.Header(name) is var arrived
            && (arrived.Count > 1 || arrived != request.Headers[name] || DroppedHeaders.Contains(name, StringComparer.OrdinalIgnoreCase));

        static string? IfChanged(string? arrived, string? sent) => (arrived ?? "") == (sent ?? "") ? null : arrived ?? "";
    }

    public static ClientRequest Parse(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, Compact.ClientRequest)!;

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, Compact.ClientRequest);

    /// <param name="context">The forwarded request, before any middleware.</param>
    /// <param name="ownPorts">The ports of this server.</param>
    public void Restore(HttpContext context, ServerPort[] ownPorts)
    {
        HttpRequest request = context.Request;
        request.Scheme = Scheme;
        if (Method is not null) request.Method = Method;
        if (Path is not null) request.Path = new PathString(Path);
        if (Query is not null) request.QueryString = new QueryString(Query);
        if (RawTarget is not null) context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = RawTarget;
        foreach ((string name, string?[] values) in Headers) request.Headers[name] = new StringValues(values);

        ConnectionInfo connection = context.Connection;
        connection.RemoteIpAddress = RemoteAddress is null ? null : IPAddress.Parse(RemoteAddress);
        connection.RemotePort = RemotePort;
        connection.LocalIpAddress = LocalAddress is null ? null : IPAddress.Parse(LocalAddress);
        connection.LocalPort = ServerPorts.Translate(LocalPort, Ports, ownPorts);

        // The server's own feature lasts as long as the connection, which the requests of many clients share.
        X509Certificate2? certificate = Certificate is null ? null : X509CertificateLoader.LoadCertificate(Certificate);
        context.Features.Set<ITlsConnectionFeature>(new TlsConnectionFeature { ClientCertificate = certificate });
    }
}

[JsonSerializable(typeof(ClientRequest))]
internal sealed partial class ClientRequestJson : JsonSerializerContext;
