using System.Diagnostics;
using System.Net.Security;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Tenure.Connections;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd.Grpc;

/// <summary>
/// A connection to one server over HTTP/2, without negotiation if the address is plain http. It connects when a call
/// needs it, and again after it broke. Disposing of it ends every call on it.
/// </summary>
internal sealed class Connection : IDisposable
{
    /// <summary>A limit on how much a server can make us store. It is far above what an election needs.</summary>
    private const int MaxMessageLength = 16 * 1024 * 1024;

    /// <summary>The servers close a connection that sends pings more often than every five seconds.</summary>
    private static readonly TimeSpan PingAfter = TimeSpan.FromSeconds(6);

    private static readonly GrpcStatus Dropped = new(GrpcStatusCode.Unavailable, "the connection was dropped");

    private readonly string _server;
    private readonly GrpcChannel _channel;
    private readonly CallInvoker _invoker;
    private readonly SslClientAuthenticationOptions? _security;
    private readonly TimeSpan _connectTimeout;
    private long _firstCall;
    private volatile bool _hasResponded;
    private volatile bool _isDropped;

    /// <summary>Whether the address is https, and the server has never responded. Only then can a certificate be at fault.</summary>
    private volatile bool _isUnproved;

    /// <param name="endpoint">The server's address.</param>
    /// <param name="addresses">The addresses of its host name.</param>
    /// <param name="name">The server's name in messages.</param>
    /// <param name="timeout">How long a connection attempt or a ping may take.</param>
    /// <param name="security">The TLS options, if the address is https.</param>
    /// <param name="before">The connection to the same server that this one replaces, if any.</param>
    public Connection(
        Uri endpoint, HostAddresses addresses, string name, TimeSpan timeout, SslClientAuthenticationOptions? security, Connection? before)
    {
        Turn = addresses.Turn;
        _server = name;
        _security = security;
        _connectTimeout = timeout;
        _isUnproved = before?._isUnproved ?? endpoint.Scheme == Uri.UriSchemeHttps;
        SocketsHttpHandler handler = new()
        {
            ConnectTimeout = timeout,
            ConnectCallback = (context, token) => SocketStream.ConnectAsync(SocketStream.Tcp(), context.DnsEndPoint, addresses, token),
            SslOptions = security ?? Tls.Options(trusted: null, own: null),
            KeepAlivePingDelay = PingAfter,
            KeepAlivePingTimeout = timeout,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false, // Backends are not behind the web proxy that the environment names.
            ActivityHeadersPropagator = null,
        };
        _channel = GrpcChannel.ForAddress(endpoint, new GrpcChannelOptions
        {
            // With its own handler, the library would connect by itself. After each failure it would wait longer before
            // the next attempt, up to two minutes.
            HttpClient = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan },
            DisposeHttpClient = true,
            MaxReceiveMessageSize = MaxMessageLength,
        });
        _invoker = _channel.CreateCallInvoker();
    }

    public SslClientAuthenticationOptions? Security => _security;

    /// <inheritdoc cref="HostAddresses.Turn"/>
    public int Turn { get; }

    /// <summary>Whether the server has not responded on this connection yet, and still has time for that.</summary>
    public bool MayBeConnecting => !_hasResponded && Stopwatch.GetElapsedTime(Volatile.Read(ref _firstCall)) < _connectTimeout;

    /// <summary>Sends one request and returns one response.</summary>
    /// <exception cref="EtcdException">The server refused or did not respond in time, or the connection failed.</exception>
    public async Task<IMessage> RequestAsync(
        Method<IMessage, IMessage> method, IMessage request, TimeSpan timeout, string? token, CancellationToken cancellationToken)
    {
        Interlocked.CompareExchange(ref _firstCall, Stopwatch.GetTimestamp(), 0);
        using Activity? untraced = Activity.Current is null ? Untraced.Start() : null;
        CallOptions options = new(Headers(token), DateTime.UtcNow + timeout, cancellationToken);
        try
        {
            IMessage response = method.Type == MethodType.Unary
                ? await _invoker.AsyncUnaryCall(method, null, options, request)
                : await RequestOnStreamAsync(method, request, options);
            _isUnproved = false;
            _hasResponded = true;
            return response;
        }
        catch (Exception exception) when (IsOfCall(exception))
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Failure(exception);
        }
    }

    /// <summary>Sends one request and returns all responses. There is no deadline, because there may be many.</summary>
    /// <exception cref="EtcdException">The server refused, or the connection failed.</exception>
    public async IAsyncEnumerable<IMessage> ReadAllAsync(
        Method<IMessage, IMessage> method, IMessage request, string? token, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        CallOptions options = new(Headers(token), deadline: null, cancellationToken);
        using AsyncServerStreamingCall<IMessage> call = Start(() => _invoker.AsyncServerStreamingCall(method, null, options, request));
        while (await MoveNextAsync())
        {
            _isUnproved = false;
            yield return call.ResponseStream.Current;
        }

        async Task<bool> MoveNextAsync()
        {
            try
            {
                return await call.ResponseStream.MoveNext(cancellationToken);
            }
            catch (Exception exception) when (IsOfCall(exception))
            {
                cancellationToken.ThrowIfCancellationRequested();
                throw Failure(exception);
            }
        }
    }

    /// <summary>
    /// Opens a call for watches. It asks the member to end the watches if it loses its leader. Otherwise a member that
    /// is cut off from the others would respond to pings but never report a change.
    /// </summary>
    public AsyncDuplexStreamingCall<IMessage, IMessage> Watch(string? token, bool refusesLag)
    {
        Metadata headers = Headers(token);
        headers.Add(EtcdMetadata.NeedsLeader, EtcdMetadata.True);
        if (refusesLag) headers.Add(EtcdMetadata.RefusesLag, EtcdMetadata.True);
        Method<IMessage, IMessage> method = EtcdMethod.Of(EtcdMethods.Watch, WatchResponse.Parser);
        return Start(() => _invoker.AsyncDuplexStreamingCall(method, null, new CallOptions(headers)));
    }

    /// <summary>Whether the exception describes how a call ended.</summary>
    public static bool IsOfCall(Exception failed) => failed is RpcException or ObjectDisposedException;

    /// <summary>Converts the failure of a call.</summary>
    public EtcdException Failure(Exception failed)
    {
        // A refusal is a response, too.
        if (failed is RpcException { Status: { DebugException: null, Detail.Length: > 0 } }) _isUnproved = false;
        return Failure(failed is RpcException call && !_isDropped ? StatusOf(call.Status) : Dropped, failed);
    }

    /// <inheritdoc cref="Failure(Exception)"/>
    public EtcdException Failure(GrpcStatus reported, Exception? inner = null) => new(KnownErrors.Recognise(reported), _server, inner);

    /// <summary>Cancels in the background, so that the waiting calls do not continue on the caller's thread.</summary>
    public void Dispose()
    {
        _isDropped = true;
        ThreadPool.UnsafeQueueUserWorkItem(static channel => channel.Dispose(), _channel, preferLocal: false);
    }

    /// <summary>Another thread may have dropped the connection since the caller got it.</summary>
    private T Start<T>(Func<T> start)
    {
        try
        {
            return start();
        }
        catch (ObjectDisposedException exception)
        {
            throw Failure(exception);
        }
    }

    /// <summary>
    /// Returns the first response of a stream. It ends the request only after the response, because etcd's proxy ends a
    /// stream without further requests, even if it has not responded yet.
    /// </summary>
    private async Task<IMessage> RequestOnStreamAsync(Method<IMessage, IMessage> method, IMessage request, CallOptions options)
    {
        AsyncDuplexStreamingCall<IMessage, IMessage> call = _invoker.AsyncDuplexStreamingCall(method, null, options);
        await call.RequestStream.WriteAsync(request);
        if (!await call.ResponseStream.MoveNext(CancellationToken.None))
            throw new RpcException(new Status(StatusCode.Internal, "the response is empty"));
        IMessage response = call.ResponseStream.Current;
        _ = EndAsync(call);
        return response;
    }

    /// <summary>
    /// Reads the stream to its end in the background. For the server, a cancelled call is a failed call, and etcd
    /// raises an alarm if there are many.
    /// </summary>
    private static async Task EndAsync(AsyncDuplexStreamingCall<IMessage, IMessage> call)
    {
        try
        {
            await call.RequestStream.CompleteAsync();
            while (await call.ResponseStream.MoveNext(CancellationToken.None))
            {
            }
        }
        catch (Exception exception) when (IsOfCall(exception))
        {
            // The caller already has its response.
        }
    }

    /// <summary>
    /// Converts a status. Errors that do not come from a gRPC server are errors of the connection, and the server
    /// counts as unavailable.
    /// </summary>
    private GrpcStatus StatusOf(Status status) => status switch
    {
        { StatusCode: StatusCode.DeadlineExceeded, Detail: "" } => new(GrpcStatusCode.DeadlineExceeded, "no response in time"),
        { DebugException: { } broken } =>
            new(GrpcStatusCode.Unavailable, (_isUnproved ? Reason.OfEarlyClose(broken, _security) : null) ?? Reason.Of(broken)),
        _ when status.Detail.StartsWith("Bad gRPC response", StringComparison.Ordinal) => new(GrpcStatusCode.Unavailable, status.Detail),
        _ => new((GrpcStatusCode)status.StatusCode, status.Detail),
    };

    private static Metadata Headers(string? token) => string.IsNullOrEmpty(token) ? [] : new Metadata { { EtcdMetadata.Token, token } };
}
