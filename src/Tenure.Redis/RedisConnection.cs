using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>The application's multiplexer, or one of our own that connects at its first use.</summary>
internal sealed class RedisConnection : IDisposable
{
    /// <summary>All elections fail together, and each would otherwise close the connections that have just been opened.</summary>
    private const int MinMillisecondsBetweenReconnects = 1000;

    private readonly Lock _gate = new();
    private readonly ConfigurationOptions? _own;
    private Task<IConnectionMultiplexer>? _connecting;
    private Task<IConnectionMultiplexer>? _ping, _failedPing;
    private long _nextReconnect;
    private volatile bool _wasConnected;
    private bool _isDisposed;

    /// <summary>Uses the application's multiplexer, and never disposes of it.</summary>
    public RedisConnection(IConnectionMultiplexer redis) => _connecting = Task.FromResult(redis);

    /// <exception cref="FormatException">The connection string is not valid.</exception>
    public RedisConnection(string connectionString)
        : this(RedisConnectionString.Parse(connectionString))
    {
    }

    public RedisConnection(ConfigurationOptions options)
    {
        _own = options;
        // The election retries by itself. A queued command would hide the cause, such as a wrong password, behind a
        // timeout.
        _own.AbortOnConnectFail = false;
        _own.BacklogPolicy = BacklogPolicy.FailFast;
        _own.IncludeDetailInExceptions = false;
        // After a refused certificate, each attempt waits for its whole timeout.
        _own.ConnectRetry = 1;
        // In the handshake, a database that does not exist would look like a server that does not respond.
        (Database, _own.DefaultDatabase) = (_own.DefaultDatabase ?? 0, 0);
    }

    /// <summary>The database of the connection string, or -1 for that of the application's multiplexer.</summary>
    public int Database { get; } = -1;

    /// <summary>
    /// A multiplexer reconnects by itself. Its creation fails if no Sentinel responds, or if it would hide that
    /// authentication has failed.
    /// </summary>
    public Task<IConnectionMultiplexer> OpenAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_connecting is null || (_connecting.Exception is { } failure && !RedisErrors.IsPermanent(failure)))
                _connecting = ConnectAsync();
            Task<IConnectionMultiplexer> ready = _own is null ? CheckConnectedAsync(_connecting) : _connecting;
            return ready.IsCompletedSuccessfully ? ready : WaitAsync(ready, cancellationToken);
        }
    }

    /// <summary>
    /// After a failover behind a host name, the former primary keeps its connections, and the client would stay there for
    /// ever. QUIT makes it connect again, to each name, because any of them may lead to the new primary. Sentinel and a
    /// cluster name the new primary themselves.
    /// </summary>
    public void LeaveReplicas(IConnectionMultiplexer redis, Exception failure)
    {
        if (_own is null) return;
        IServer[] servers = redis.GetServers(), connected = [.. servers.Where(server => server.IsConnected)];
        if (servers.Length > 1 && (_own.ServiceName is not null || servers.Any(server => server.ServerType == ServerType.Cluster))) return;
        if (!connected.All(server => server.IsReplica) && !failure.Message.Contains("READONLY", StringComparison.Ordinal)) return;
        lock (_gate)
        {
            if (Environment.TickCount64 < _nextReconnect) return;
            _nextReconnect = Environment.TickCount64 + MinMillisecondsBetweenReconnects;
        }

        foreach (IServer server in connected) _ = server.ExecuteAsync("QUIT", [], CommandFlags.FireAndForget);
    }

    /// <summary>Closes in the background, because the client waits for a server that hangs.</summary>
    public void Dispose()
    {
        lock (_gate) _isDisposed = true;
        if (_own is null) return;
        _ = _connecting?.ContinueWith(
            connected => connected.Result.DisposeAsync().AsTask(), CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    /// <summary>
    /// Connecting can take longer than any call waits. So a permanent failure stays until one call has received it.
    /// </summary>
    private async Task<IConnectionMultiplexer> WaitAsync(Task<IConnectionMultiplexer> ready, CancellationToken cancellationToken)
    {
        try
        {
            return await ready.OrCancelAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            lock (_gate)
            {
                if (_connecting == ready) _connecting = null;
            }

            throw;
        }
    }

    /// <summary>
    /// Without a connection, the application's multiplexer queues a command, and names the cause only after the
    /// election's timeout has expired. So one ping waits in that queue, and its failure is the result of later calls.
    /// </summary>
    private Task<IConnectionMultiplexer> CheckConnectedAsync(Task<IConnectionMultiplexer> given)
    {
        IConnectionMultiplexer redis = given.Result;
        if (redis.IsConnected)
        {
            _ping = _failedPing = null;
            _wasConnected = true;
            return given;
        }

        if (_ping is null or { IsCompleted: true })
        {
            _failedPing = _ping is { IsFaulted: true } ? _ping : null;
            _ping = PingAsync(redis).OrCancelAsync(CancellationToken.None);
        }

        return _failedPing ?? _ping;
    }

    private async Task<IConnectionMultiplexer> PingAsync(IConnectionMultiplexer redis)
    {
        try
        {
            await redis.GetDatabase().PingAsync().ConfigureAwait(false);
            return redis;
        }
        // A credential that has worked may only be waiting for its rotation, which must not end the campaign.
        catch (Exception exception) when (!_wasConnected && !RedisErrors.IsPermanent(exception)
            && MultiplexerOptions.CopyOf(redis) is { EndPoints.Count: 1 } options)
        {
            await Task.Factory.StartNew(
                () => ThrowIfAuthenticationFails(options), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The client blocks its caller while it queries Sentinel for the primary, even in ConnectAsync.</summary>
    private Task<IConnectionMultiplexer> ConnectAsync() => Task.Factory.StartNew<IConnectionMultiplexer>(
        Connect, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private ConnectionMultiplexer Connect()
    {
        ConnectionMultiplexer redis = ConnectionMultiplexer.Connect(_own!.Clone());
        try
        {
            // Of several servers, a replica may reject the password while the primary only restarts.
            if (!redis.IsConnected && _own.EndPoints.Count == 1 && ReportsTransientFailure(redis)) ThrowIfAuthenticationFails(_own);
            return redis;
        }
        catch
        {
            redis.Dispose();
            throw;
        }
    }

    private static bool ReportsTransientFailure(ConnectionMultiplexer redis)
    {
        try
        {
            redis.GetDatabase().Ping();
            return false;
        }
        catch (Exception exception) when (exception is RedisException or RedisCommandException or TimeoutException)
        {
            return !RedisErrors.IsPermanent(exception);
        }
    }

    /// <summary>
    /// The client closes its sockets after a wrong password or certificate, and its commands may then report a closed
    /// socket instead of the cause. It stores the cause separately, and names it if it is set to abort on failure.
    /// </summary>
    private static void ThrowIfAuthenticationFails(ConfigurationOptions options)
    {
        ConfigurationOptions once = options.Clone();
        once.AbortOnConnectFail = true;
        once.ConnectRetry = 1;
        try
        {
            ConnectionMultiplexer.Connect(once).Dispose();
        }
        catch (RedisConnectionException exception) when (!RedisErrors.IsPermanent(exception))
        {
            // The first multiplexer reports this failure, and reconnects.
        }
    }
}
