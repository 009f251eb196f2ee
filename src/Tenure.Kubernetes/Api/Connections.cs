using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using Tenure.Certificates;
using Tenure.Connections;
using Tenure.Kubernetes.Configuration;

namespace Tenure.Kubernetes.Api;

/// <summary>
/// The connections to the API server, and the credentials, of all candidates with the same kubeconfig: see ADR 50. With
/// HTTP/2, one connection carries their requests and watches. It may hang, so a request without a response moves all
/// later requests to a new one.
/// </summary>
/// <param name="access">How to reach the server. It is disposed of with the connections.</param>
internal sealed class Connections(Access access, ElectionRuntime runtime) : IDisposable
{
    /// <summary>
    /// After so many seconds without data, a connection checks whether the other end still exists, because a watch may
    /// be silent for a long time.
    /// </summary>
    private const int KeepAliveSeconds = 10;

    private const int KeepAliveProbes = 3;

    /// <summary>How many renewals of a burst open a connection of their own at a time, while the thread pool is starved.</summary>
    private const int MaxFallbacks = 16;

    private static readonly SharedResource<Key, Connections> All = new();

    private readonly Lock _gate = new();
    private readonly HostAddresses _addresses = new();
    private Client? _current;
    private bool _isDisposed;
    private volatile bool _wasPermitted, _mayBeStarting;

    public Access Access => access;

    /// <summary>Whether the server has permitted a request, has been unreachable since, and has permitted none after that.</summary>
    public bool MayBeStarting => _mayBeStarting;

    /// <param name="options">Valid options.</param>
    public static SharedResource<Key, Connections>.Handle Acquire(KubernetesOptions options, ElectionRuntime runtime) =>
        All.Acquire(
            new Key(runtime, options.Machine, options.KubeConfig, options.Context),
            () => new Connections(Access.Find(options), runtime));

    /// <param name="stallTime">After this time without a response, a connection gets no more requests.</param>
    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, RequestKind kind, TimeSpan stallTime, TimeoutScope timeout)
    {
        using Activity untraced = Untraced.Start();
        Credentials credentials = await access.ReadCredentialsAsync(timeout.Token);
        Prepare(request, kind, credentials);
        int turn = _addresses.Turn;
        Client client = BeginRequest(credentials.Certificate);
        try
        {
            using ITimer stall = runtime.Time.CreateTimer(_ => Stalled(), null, stallTime, Timeout.InfiniteTimeSpan);
            HttpResponseMessage response = await (kind switch
            {
                RequestKind.Renewal => client.Http.SendRenewalAsync(request, timeout.Token),
                RequestKind.Watch => client.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout.Token),
                _ => client.Http.SendAsync(request, timeout.Token),
            });
            NoteResponse(client);
            if (response.StatusCode >= HttpStatusCode.InternalServerError && _addresses.Skip(turn)) Retire(client);
            if (response.StatusCode == HttpStatusCode.Unauthorized) access.Plugin?.Refused(credentials);
            if (response.IsSuccessStatusCode || response.StatusCode == HttpStatusCode.NotFound)
                (_wasPermitted, _mayBeStarting) = (true, false);
            return response;
        }
        catch (Exception exception) when (exception is HttpRequestException || timeout.IsExpired)
        {
            _mayBeStarting = _wasPermitted;
            if (_addresses.Skip(turn)) Retire(client);
            throw;
        }
        finally
        {
            if (timeout.IsExpired) Retire(client);
            RemoveUser(client);
        }

        void Stalled()
        {
            _addresses.Skip(turn);
            Retire(client);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            if (_current is not null) Retire(_current);
        }

        access.Dispose();
    }

    private void Prepare(HttpRequestMessage request, RequestKind kind, Credentials credentials)
    {
        request.Version = HttpVersion.Version20;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionOrLower;
        request.Headers.Host = access.TlsServerName;
        request.Headers.Accept.ParseAdd(kind == RequestKind.List ? "application/json;as=Table;g=meta.k8s.io;v=v1" : "application/json");
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("tenure", null));
        if (credentials.Token is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        foreach ((string header, string value) in access.Impersonation) request.Headers.TryAddWithoutValidation(header, value);
    }

    /// <summary>A certificate belongs to a connection, so a new certificate needs a new client.</summary>
    private Client BeginRequest(OwnCertificate? certificate)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_current is not null && _current.Certificate != certificate) Retire(_current);
            _current ??= new Client(certificate, new RenewalHttpClient(Handler(certificate), unixSocket: null, MaxFallbacks, _addresses)
            {
                BaseAddress = access.Server,
                Timeout = Timeout.InfiniteTimeSpan,
            });
            _current.Users++;
            return _current;
        }
    }

    /// <summary>
    /// A client that was retired before its first response was only slow to connect, and its successor will be too. So
    /// the first of them that responds gets the further requests.
    /// </summary>
    private void NoteResponse(Client client)
    {
        lock (_gate)
        {
            if (client.HasResponded) return;
            client.HasResponded = true;
            if (_isDisposed || _current is { HasResponded: true }) return;
            if (_current is not null) Retire(_current);
            _current = client;
            client.Users++;
        }
    }

    /// <summary>Gives the client no more requests. Its connections close when their requests and watches have ended.</summary>
    private void Retire(Client client)
    {
        lock (_gate)
        {
            if (_current != client) return;
            _current = null;
            RemoveUser(client);
        }
    }

    private void RemoveUser(Client client)
    {
        lock (_gate)
        {
            if (--client.Users == 0) client.Http.Dispose();
        }
    }

    private SocketsHttpHandler Handler(OwnCertificate? certificate) => new()
    {
        SslOptions = Tls.Options(access.Authorities, certificate, access.ReloadAuthorities),
        Proxy = access.Proxy,
        ConnectCallback = ConnectAsync,
        EnableMultipleHttp2Connections = true, // Otherwise watches could take all streams that the server allows.
        KeepAlivePingDelay = TimeSpan.FromMinutes(1), // For callers that always cancel before their timeout.
        ActivityHeadersPropagator = null, // Otherwise each renewal would start a trace.
        AllowAutoRedirect = false,
        UseCookies = false,
        RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8, // Names of users and groups may contain any letters.
    };

    private ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        Socket socket = SocketStream.Tcp();
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
        return SocketStream.ConnectAsync(socket, context.DnsEndPoint, _addresses, cancellationToken);
    }

    /// <param name="Runtime">Each host has one, and so has each candidate without a host, together with its seats.</param>
    internal sealed record Key(ElectionRuntime Runtime, Machine Machine, string? KubeConfig, string? Context);

    private sealed class Client(OwnCertificate? certificate, RenewalHttpClient http)
    {
        public OwnCertificate? Certificate => certificate;

        public RenewalHttpClient Http => http;

        /// <summary>The requests that wait for a response, and one more while it is the current client.</summary>
        public int Users { get; set; } = 1;

        /// <summary>Before the first response, a delay may only mean that connecting is slow.</summary>
        public bool HasResponded { get; set; }
    }
}
