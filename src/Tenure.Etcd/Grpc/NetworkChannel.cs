using System.Net.Security;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Tenure.Connections;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd.Grpc;

/// <summary>Sends calls to one server over the network, with a token if the cluster has users.</summary>
internal sealed class NetworkChannel : IEtcdChannel
{
    private readonly Func<Connection?, Connection> _connect;
    private readonly SharedWatches _watches;
    private readonly EtcdCredentials? _credentials;
    private readonly SslClientAuthenticationOptions? _security;
    private readonly ReloadingTls? _tls;
    private readonly HostAddresses _addresses = new();
    private Connection _connection;

    /// <param name="endpoint">The member's client URL.</param>
    /// <param name="connectTimeout">How long to wait for a connection, without <see cref="AttemptTimeouts.Extra"/>.</param>
    /// <param name="security">The TLS options, if the address is https.</param>
    /// <param name="credentials">The user, or null if the cluster has no users.</param>
    /// <param name="tls">Replaces <paramref name="security"/> when its files change.</param>
    public NetworkChannel(
        Uri endpoint,
        TimeSpan connectTimeout,
        SslClientAuthenticationOptions? security = null,
        EtcdCredentials? credentials = null,
        ReloadingTls? tls = null)
    {
        Endpoint = endpoint;
        Name = $"etcd at {endpoint.Authority}";
        _credentials = credentials;
        _security = security;
        _tls = tls;
        _connect = before => new Connection(
            endpoint, _addresses, Name, (connectTimeout + AttemptTimeouts.Extra).AtLeast(GrownTimeout()), Security, before);
        _connection = _connect(null);
        // A watch always follows a read, so the token is either in use or new.
        _watches = new SharedWatches(() => new WatchCall(Volatile.Read(ref _connection), _credentials?.Token, RefusesLag()));
    }

    public Uri Endpoint { get; }

    public string Name { get; }

    /// <summary>Whether the member shall end the watches when it lags. It is asked when their shared call begins.</summary>
    public Func<bool> RefusesLag { get; init; } = () => false;

    /// <summary>Gives new connections more time if the client's timeouts have grown.</summary>
    public Func<TimeSpan> GrownTimeout { get; init; } = () => TimeSpan.Zero;

    private SslClientAuthenticationOptions? Security => _tls?.Current ?? _security;

    public async Task<TResponse> CallAsync<TResponse>(
        string method, IMessage request, MessageParser<TResponse> parser, TimeSpan timeout, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        if (_credentials is not { } credentials) return await SendAsync(method, request, parser, timeout, null, cancellationToken);
        string? token = null;
        try
        {
            token = await credentials.TokenAsync(this, timeout, cancellationToken);
            return await SendAsync(method, request, parser, timeout, token, cancellationToken);
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.RulesUnknown && request is StatusRequest or MemberListRequest)
        {
            // A member that cannot check a password still reports its state, which an operator needs most at that time.
            return await SendAsync(method, request, parser, timeout, null, cancellationToken);
        }
        catch (EtcdException exception) when (token is not null && credentials.Forgets(exception, token))
        {
            token = await credentials.TokenAsync(this, timeout, cancellationToken);
            return await SendAsync(method, request, parser, timeout, token, cancellationToken);
        }
    }

    /// <summary>Sends one request with the present token, or without one.</summary>
    internal async Task<TResponse> SendAsync<TResponse>(
        string method,
        IMessage request,
        MessageParser<TResponse> parser,
        TimeSpan timeout,
        string? token,
        CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        Connection connection = Volatile.Read(ref _connection);
        try
        {
            return IsPartOfRenewal(request)
                ? await StarvationFallback.SendAsync(RequestAsync, RequestBlocking, cancellationToken)
                : await RequestAsync(cancellationToken);
        }
        catch (EtcdException exception) when (exception.Status.Code == GrpcStatusCode.DeadlineExceeded)
        {
            ReplaceIfHanging(connection);
            throw;
        }
        catch (EtcdException exception) when (exception.Status.Code == GrpcStatusCode.Unavailable)
        {
            bool hasNewCertificates = _tls is not null && _tls.Reload() != connection.Security;
            if (hasNewCertificates || _addresses.Count > 1) Replace(connection);
            throw;
        }

        async Task<TResponse> RequestAsync(CancellationToken over) =>
            (TResponse)await connection.RequestAsync(EtcdMethod.Of(method, parser), request, timeout, token, over);

        TResponse RequestBlocking(CancellationToken over)
        {
            if (BlockingCall.Send(Endpoint, _addresses, Security, method, request, token, over) is { } response)
                return parser.ParseFrom(response);
            // The reason is unknown. It may be an expired token, so the next attempt gets a new one.
            EtcdException refused = new(new GrpcStatus(GrpcStatusCode.Unauthenticated, "the call was refused"), Name);
            _credentials?.Forgets(refused, token);
            throw refused;
        }
    }

    /// <summary>Sends one request and returns all responses.</summary>
    /// <exception cref="EtcdException">The server refused, or the connection failed.</exception>
    public async IAsyncEnumerable<TResponse> ReadAllAsync<TResponse>(
        string method,
        IMessage request,
        MessageParser<TResponse> parser,
        TimeSpan timeout,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        string? token = _credentials is null ? null : await _credentials.TokenAsync(this, timeout, cancellationToken);
        await foreach (IMessage response in Volatile.Read(ref _connection)
            .ReadAllAsync(EtcdMethod.Of(method, parser), request, token, cancellationToken))
            yield return (TResponse)response;
    }

    public IEtcdWatch Watch(WatchCreateRequest request) => _watches.Add(request);

    public void Reset() => ReplaceIfHanging(Volatile.Read(ref _connection));

    public void Dispose() => _connection.Dispose();

    /// <summary>The calls of <see cref="EtcdClient.KeepAliveAsync"/>, and the login that they may need.</summary>
    private static bool IsPartOfRenewal(IMessage request) =>
        request is LeaseKeepAliveRequest or RangeRequest { CountOnly: true } or AuthenticateRequest;

    /// <summary>
    /// Replaces a connection after a timeout. No other caller should wait on a connection that has timed out. But one that is still being
    /// made stays: the caller goes on to the next member, and a later call finds the connection ready.
    /// </summary>
    private void ReplaceIfHanging(Connection connection)
    {
        if (!connection.MayBeConnecting) Replace(connection);
    }

    /// <summary>Replaces the connection, unless another caller has already done so.</summary>
    private void Replace(Connection hanging)
    {
        _addresses.Skip(hanging.Turn);
        Connection next = _connect(hanging);
        Connection found = Interlocked.CompareExchange(ref _connection, next, hanging);
        (found == hanging ? hanging : next).Dispose();
    }
}
