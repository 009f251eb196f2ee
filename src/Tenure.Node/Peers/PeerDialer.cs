namespace Tenure.Node.Peers;

/// <summary>
/// Keeps one connection to one peer open, and sends frames over it. A silent connection stays in use until a new one is
/// ready (ADR 24). So a peer that only stalls keeps its connection, and loses no frames.
/// </summary>
/// <param name="urls">The peer's URLs.</param>
internal sealed class PeerDialer(IReadOnlyList<PeerAddress> urls, PeerConnector connector, ReachabilityLog log, PeerContext context)
{
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(1);

    private readonly ConnectionLiveness _liveness = new(context.ElectionTimeout);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _totals = new();
    private volatile OutgoingConnection? _connection;

    /// <summary>The attempts to replace the connection; null while it is alive.</summary>
    private volatile Replacement? _replacement;

    private long _earlierSentBytes;
    private int _isHinted;

    /// <summary>Raised for each new connection.</summary>
    public event Action? Connected;

    /// <summary>Raised when the connection falls silent. The token ends when this dialer stops.</summary>
    public event Action<CancellationToken>? FellSilent;

    /// <summary>The present connection; null if there is none, or it is silent.</summary>
    public OutgoingConnection? Alive => _replacement is null ? _connection : null;

    /// <summary>How many bytes were sent.</summary>
    public long SentBytes
    {
        get
        {
            lock (_totals) return _earlierSentBytes + (_connection?.SentBytes ?? 0);
        }
    }

    /// <summary>How many frames were dropped because there was no connection.</summary>
    public long Failures { get; private set; }

    public void Send(PeerFrame frame)
    {
        if (_connection is { } connection) connection.Send(frame);
        else Failures++;
    }

    /// <inheritdoc cref="OutgoingConnection.Flush"/>
    public void Flush() => _connection?.Flush();

    public void Start() => _ = context.Sockets.Start(() => RunAsync(_stop.Token));

    /// <summary>Closes the connection, and does not connect again.</summary>
    public void Stop() => _stop.Cancel();

    /// <summary>The peer has opened a connection to this member. That is a reason to check ours, or to dial at once.</summary>
    /// <inheritdoc cref="PeerConnector.Hint" path="/param"/>
    public void Hint(PeerAddress announced)
    {
        Volatile.Write(ref _isHinted, 1);
        connector.Hint(announced);
    }

    /// <summary>Nobody awaits this loop. If an exception ended it, this member would never reach the peer again.</summary>
    private async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(stop);
            try
            {
                await KeepConnectedAsync(attempt.Token);
            }
            catch (Exception exception) when (!stop.IsCancellationRequested)
            {
                LogMessages.PeerDialFailed(context.Logger, urls[0].Id, exception);
                attempt.Cancel(); // This ends a replacement. CancelAsync would wait for the thread pool.
                _connection?.Close();
                ForgetConnection();
                _replacement = null;
                await Task.Delay(FailurePause, context.Time, stop).ConfigureAwait(PeerSockets.SuppressThrowing);
            }
        }
    }

    private async Task KeepConnectedAsync(CancellationToken stop)
    {
        Task<OutgoingConnection?> connecting = connector.ConnectAsync(closed: null, stop);
        bool replacesSilent = false;
        while (await connecting is { } connection)
        {
            _liveness.Connected(replacesSilent);
            await UseAsync(connection, stop);
            replacesSilent = _replacement?.Connection.IsCompleted ?? false;

            // A connection that was silent says nothing about the peer's process, so a refusal after it is no evidence.
            bool wasSilent = _replacement is not null || connection.HasTimedOut;
            if (wasSilent) connection.Abort();
            else connection.Close();
            if (connection.HasTimedOut) log.Silent(connection, _liveness.Silence);
            if (!wasSilent && !stop.IsCancellationRequested) LogMessages.PeerLost(context.Logger, connection.Peer.Id);
            connecting = _replacement?.FinishAsync() ?? connector.ConnectAsync(wasSilent ? null : connection, stop);
            _replacement = null;
        }
    }

    /// <summary>Sends frames over the connection until it has ended, is dead, or its replacement is ready.</summary>
    private async Task UseAsync(OutgoingConnection connection, CancellationToken stop)
    {
        using CancellationTokenRegistration stopped = stop.UnsafeRegister(_ => connection.Close(), null);
        _connection = connection;
        LogMessages.PeerConnected(context.Logger, connection.Peer.Id, connection.Peer.Host, connection.Peer.Port);
        log.Reached(connection);
        Connected?.Invoke();
        Task reading = context.Sockets.Start(connection.ReadAsync);
        await MonitorAsync(connection, reading, stop);
        ForgetConnection();
    }

    private void ForgetConnection()
    {
        lock (_totals) (_earlierSentBytes, _connection) = (SentBytes, null);
    }

    private async Task MonitorAsync(OutgoingConnection connection, Task reading, CancellationToken stop)
    {
        while (await Task.WhenAny(reading, Task.Delay(ConnectionLiveness.Interval, context.Time, CancellationToken.None)) != reading)
        {
            connection.Send(KeepAliveFrame.Instance);
            connection.Flush();
            if (Interlocked.Exchange(ref _isHinted, 0) == 1) _liveness.Hint();
            bool hasReceived = connection.HasReceived();
            if (!hasReceived && connection.IsBusy) continue;
            ConnectionHealth health = _liveness.Tick(hasReceived);
            if (health == ConnectionHealth.Alive && _replacement is { } needless)
            {
                _replacement = null;
                await needless.CancelAsync();
                log.Reached(connection);
            }
            else if (health != ConnectionHealth.Alive && _replacement is null)
            {
                log.Silent(connection, _liveness.Silence);
                _replacement = new Replacement(connector, context.Sockets, stop);
                FellSilent?.Invoke(_stop.Token);
            }
            else if (health == ConnectionHealth.Dead || _replacement is { Connection.IsCompleted: true })
            {
                return;
            }
        }
    }

    /// <summary>Connects beside a silent connection. Call one of the two methods.</summary>
    private sealed class Replacement
    {
        private readonly CancellationTokenSource _cancellation;

        public Replacement(PeerConnector connector, PeerSockets sockets, CancellationToken stop)
        {
            _cancellation = CancellationTokenSource.CreateLinkedTokenSource(stop);
            Connection = ConnectAsync(connector, sockets);
        }

        public Task<OutgoingConnection?> Connection { get; }

        public async Task<OutgoingConnection?> FinishAsync()
        {
            using (_cancellation) return await Connection;
        }

        public async Task CancelAsync()
        {
            _cancellation.Cancel(); // CancelAsync would wait for the thread pool.
            (await FinishAsync())?.Close();
        }

        /// <summary>The attempts may block, so they do not run on the loop that watches the old connection.</summary>
        private async Task<OutgoingConnection?> ConnectAsync(PeerConnector connector, PeerSockets sockets)
        {
            OutgoingConnection? connection = null;
            await sockets.Start(async () => connection = await connector.ConnectAsync(closed: null, _cancellation.Token));
            return connection;
        }
    }
}
