using System.Collections.Concurrent;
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
    private readonly Func<int, RenewalHttpClient> _connect;

    /// <summary>One for each address of the name, so that no request reuses a connection to an address that was skipped.</summary>
    private readonly ConcurrentDictionary<int, RenewalHttpClient> _clients = [];

    /// <param name="address">A valid address.</param>
    /// <param name="tlsServerName">The name that the agent's certificate must have, if it is not that in the address.</param>
    /// <param name="credentials">Valid credentials.</param>
    public ConsulAgent(string address, string? tlsServerName, ConsulCredentials credentials)
    {
        _address = ConsulAddress.TryParse(address, out ConsulAddress? parsed)
            ? parsed
            : throw new ArgumentException("The address is not valid.", nameof(address));
        _connect = _ => Client(tlsServerName, credentials);
    }

    public ConsulAddress Address => _address;

    public HostAddresses Addresses { get; } = new();

    /// <param name="path">Path and query.</param>
    public Uri At(string path) => new(_address.Url, path);

    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using Activity untraced = Untraced.Start();
        RenewalHttpClient http = _clients.GetOrAdd(Addresses.Turn % Addresses.Count, _connect);
        return request.RequestUri!.AbsolutePath.StartsWith(ConsulSessions.RenewalPath, StringComparison.Ordinal)
            ? await http.SendRenewalAsync(request, cancellationToken)
            : await http.SendAsync(request, cancellationToken);
    }

    public void Dispose()
    {
        foreach (RenewalHttpClient http in _clients.Values) http.Dispose();
    }

    private RenewalHttpClient Client(string? tlsServerName, ConsulCredentials credentials)
    {
        RenewalHttpClient http = new(Connections(credentials), _address.Socket, addresses: Addresses)
        {
            MaxResponseContentBufferSize = MaxResponse,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        if (credentials.Token is { } token) http.DefaultRequestHeaders.Add("X-Consul-Token", token);
        if (credentials.UserName is { } user)
        {
            string shown = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{credentials.Password}"));
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", shown);
        }

        // The framework compares the server's certificate with the name in this header.
        if (tlsServerName is { } name && _address.Url.Scheme == Uri.UriSchemeHttps) http.DefaultRequestHeaders.Host = name;
        return http;
    }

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
        connections.ConnectCallback = (context, cancellationToken) => SocketStream.ConnectAsync(
            _address.Socket is null ? SocketStream.Tcp() : new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
            _address.Socket is { } path ? new UnixDomainSocketEndPoint(path) : context.DnsEndPoint,
            Addresses,
            cancellationToken);
        return connections;
    }
}
