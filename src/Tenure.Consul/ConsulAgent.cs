using System.Diagnostics;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using Tenure.Connections;

namespace Tenure.Consul;

/// <summary>The connections to one agent.</summary>
internal sealed class ConsulAgent : IDisposable
{
    /// <summary>The longest response is the list of all elections, which Consul cannot divide into pages.</summary>
    private const int MaxResponse = 16 << 20;

    /// <summary>Connections are renewed from time to time, so that a changed DNS entry takes effect.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    private readonly ConsulAddress _address;
    private readonly RenewalHttpClient _http;

    /// <param name="address">A valid address.</param>
    /// <param name="tlsServerName">The name that the agent's certificate must have, if it is not that in the address.</param>
    /// <param name="credentials">Valid credentials.</param>
    public ConsulAgent(string address, string? tlsServerName, ConsulCredentials credentials)
    {
        _address = ConsulAddress.TryParse(address, out ConsulAddress? parsed)
            ? parsed
            : throw new ArgumentException("The address is not valid.", nameof(address));
        _http = new RenewalHttpClient(Connections(credentials), _address.Socket)
        {
            MaxResponseContentBufferSize = MaxResponse,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        if (credentials.Token is { } token) _http.DefaultRequestHeaders.Add("X-Consul-Token", token);
        if (credentials.UserName is { } user)
        {
            string shown = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{credentials.Password}"));
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", shown);
        }

        // The framework compares the server's certificate with the name in this header.
        if (tlsServerName is { } name && _address.Url.Scheme == Uri.UriSchemeHttps) _http.DefaultRequestHeaders.Host = name;
    }

    public ConsulAddress Address => _address;

    /// <param name="path">Path and query.</param>
    public Uri At(string path) => new(_address.Url, path);

    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using Activity untraced = Untraced.Start();
        return request.RequestUri!.AbsolutePath.StartsWith(ConsulSessions.RenewalPath, StringComparison.Ordinal)
            ? await _http.SendRenewalAsync(request, cancellationToken)
            : await _http.SendAsync(request, cancellationToken);
    }

    public void Dispose() => _http.Dispose();

    private SocketsHttpHandler Connections(ConsulCredentials credentials)
    {
        SocketsHttpHandler connections = new()
        {
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null, // Otherwise each renewal would start a trace.
            PooledConnectionLifetime = ConnectionLifetime,
            Proxy = new EnvironmentProxy(Environment.GetEnvironmentVariable),
        };
        if (_address.Url.Scheme == Uri.UriSchemeHttps) connections.SslOptions = credentials.Security;
        if (_address.Socket is not { } path) return connections;
        connections.ConnectCallback = (_, cancellationToken) => SocketStream.ConnectAsync(
            new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
            new UnixDomainSocketEndPoint(path),
            cancellationToken);
        return connections;
    }
}
