using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore.Tests;

/// <summary>Replicas of <see cref="GuardedService"/> that share an election. The first one leads or owns.</summary>
public sealed class GuardedReplicas : IAsyncDisposable
{
    private static readonly X509Certificate2 ReplicaCertificate = CreateCertificate("replica");
    private static readonly X509Certificate2 ClientCertificate = CreateCertificate("client");

    private readonly TempFolder _folder = new(inMemory: true);
    private readonly List<PortLease> _ports = [];
    private readonly List<Replica> _replicas = [];

    /// <summary>The names of Kestrel's endpoints. "Secure" has TLS, and "Grpc" has only HTTP/2.</summary>
    public string[] Endpoints { get; init; } = ["Admin", "Public"];

    /// <summary>The endpoint that the replicas set as their address; null lets Tenure choose.</summary>
    public string? Published { get; init; }

    /// <param name="from">The client's own address.</param>
    /// <param name="hasCertificate">Whether it shows a certificate.</param>
    public static HttpClient CreateClient(IPAddress from, bool hasCertificate = false)
    {
        SocketsHttpHandler handler = new() { UseProxy = false, UseCookies = false, ConnectCallback = ConnectAsync };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, presented, _, _) => ReplicaCertificate.Equals(presented);
        if (hasCertificate) handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => ClientCertificate;
        return new HttpClient(handler) { Timeout = Eventually.Deadline };

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
        {
            Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            socket.Bind(new IPEndPoint(from, 0));
            await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }

    /// <param name="role">"leader", "member" or "gateway".</param>
    /// <param name="version">What <see cref="Released.Load"/> returns; by default this version.</param>
    public async Task<Replica> StartAsync(string role, Type? version = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        LineLog log = new(LogLevel.Warning);
        builder.Logging.ClearProviders().AddProvider(log).AddFilter(null, LogLevel.None).AddFilter("Tenure", LogLevel.Warning);
        Dictionary<string, string> urls = Endpoints.ToDictionary(name => name, NewUrl);
        foreach ((string name, string url) in urls) builder.Configuration[$"Kestrel:Endpoints:{name}:Url"] = url;
        if (urls.ContainsKey("Grpc")) builder.Configuration["Kestrel:Endpoints:Grpc:Protocols"] = "Http2";
        builder.Configuration["name"] = $"replica-{_replicas.Count}";
        builder.Configuration["folder"] = _folder.FullName;
        builder.Configuration["role"] = role;
        builder.Configuration["address"] = Published is null || role == "gateway" ? null : urls[Published];

        object app = (version ?? typeof(GuardedService)).GetMethod(nameof(GuardedService.Build))!
            .Invoke(null, [builder, ReplicaCertificate])!;
        Replica replica = new((WebApplication)app, urls, log.Ids);
        _replicas.Add(replica);
        await replica.App.StartAsync();
        if (_replicas.Count > 1) return replica;

        using HttpClient client = CreateClient(IPAddress.Loopback);
        (await client.GetStringAsync(replica.Url("Public", "acme/who"))).ShouldBe("replica-0");
        return replica;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Replica replica in _replicas) await replica.App.DisposeAsync();
        _ports.ForEach(port => port.Dispose());
        _folder.Dispose();
    }

    private static X509Certificate2 CreateCertificate(string subject)
    {
        using TestAuthority authority = new("shop");
        (string certificate, string key) = authority.Issue(subject);
        return X509Certificate2.CreateFromPem(certificate, key);
    }

    private string NewUrl(string endpoint)
    {
        _ports.Add(PortLease.Take());
        return $"{(endpoint == "Secure" ? "https" : "http")}://127.0.0.1:{_ports[^1].Number}";
    }

    /// <summary>A host, the URLs of its endpoints, and the ids of Tenure's warnings and errors.</summary>
    public sealed record Replica(WebApplication App, IReadOnlyDictionary<string, string> Urls, IEnumerable<int> Events)
    {
        public Uri Url(string endpoint, string path) =>
            new($"{Urls[endpoint]}/{path}", new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
    }
}
