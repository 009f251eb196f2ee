using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Tenure.Connections;

namespace Tenure.ZooKeeper.Client;

/// <summary>
/// A session's connection to one server. Responses are matched to requests by their numbers. Watches end with the
/// connection. After any error the connection closes for good, and all waiting requests and watches fail. It uses
/// blocking I/O and a thread of its own for reading, so it does not need the thread pool.
/// </summary>
internal sealed class ZooKeeperConnection
{
    /// <summary>The number in the header of a watch event, which belongs to no request.</summary>
    private const int EventXid = -1;

    private readonly Stream _stream;
    private readonly AttemptTimeouts _timeouts;
    private readonly ElectionRuntime _runtime;

    private readonly Lock _gate = new();
    private readonly Lock _writing = new();
    private readonly ITimer _silence;
    private readonly Dictionary<int, PendingRequest> _pending = [];
    private readonly Dictionary<string, TaskCompletionSource> _watches = [];
    private CancellationTokenRegistration _disposal;
    private ZooKeeperException? _end;
    private TimeSpan _timeout;
    private int _lastXid;
    private long _lastZxid;

    private ZooKeeperConnection(string server, Stream stream, long lastZxid, ZooKeeperEnsemble ensemble)
    {
        Server = server;
        _stream = stream;
        _lastZxid = lastZxid;
        _timeouts = ensemble.Timeouts;
        _runtime = ensemble.Runtime;
        _silence = _runtime.Time.CreateTimer(_ => TimeOut(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public string Server { get; }

    /// <summary>The last transaction that the server has reported.</summary>
    public long LastZxid => Interlocked.Read(ref _lastZxid);

    public bool IsOpen => Volatile.Read(ref _end) is null;

    /// <summary>Connects a session to a server.</summary>
    /// <param name="server">The server to connect to.</param>
    /// <param name="ticket">The session to continue, or a request for a new one.</param>
    /// <param name="lastZxid">The last transaction that the session has seen.</param>
    /// <param name="ensemble">The timeouts and the credentials.</param>
    /// <param name="closes">Whether to end the session instead. A request for a connection extends the session even if its
    /// response is lost, so the request to close it goes along. The result is always the exception for an expired session.</param>
    /// <returns>The connection, and the session as the server granted it.</returns>
    /// <exception cref="ZooKeeperException">The server could not be reached, did not respond, or reports that the
    /// session has expired.</exception>
    public static async Task<(ZooKeeperConnection Connection, SessionTicket Ticket)> OpenAsync(
        DnsEndPoint server, SessionTicket ticket, long lastZxid, ZooKeeperEnsemble ensemble, bool closes = false)
    {
        string name = $"{server.Host}:{server.Port}";
        if (ensemble.Closed.IsCancellationRequested) throw ZooKeeperException.Disposed(name);
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        TimeSpan timeout = ensemble.Timeouts.ForAttempt;
        using TimeoutScope attempt = ensemble.Runtime.StartTimeout(timeout, ensemble.Closed);
        try
        {
            // The wait has its own cancellation, because a DNS query ignores it.
            CancellationToken token = attempt.Token;
            (Stream stream, SessionTicket granted) = await await ensemble.Runtime.RunBlocking(() => ConnectAsync(token)).WaitAsync(token);
            ZooKeeperConnection connection = new(name, stream, lastZxid, ensemble);
            connection.Start(ensemble.Closed);
            return (connection, granted);
        }
        catch (EndOfStreamException exception)
        {
            socket.Dispose();
            throw new ZooKeeperException(
                ZooKeeperCode.ConnectionLoss,
                name,
                "the server closed the connection without a response; either it is not ready yet, or this port uses TLS",
                exception);
        }
        catch (Exception exception)
        {
            socket.Dispose();
            if (exception is ZooKeeperException) throw;
            if (ensemble.Closed.IsCancellationRequested) throw ZooKeeperException.Disposed(name);
            if (!attempt.IsExpired) throw Lost(name, exception);
            ensemble.Timeouts.TimedOut(name, timeout);
            throw NoResponse(name, "connecting", timeout);
        }

        async Task<(Stream, SessionTicket)> ConnectAsync(CancellationToken token)
        {
            BlockingStream.Connect(socket, server, token, ensemble.Addresses[server]);
            Stream stream = await ensemble.Greeting.SecureAsync(new BlockingStream(socket), server.Host, token);
            await stream.WriteAsync(ticket.ToConnectRequest(lastZxid), token);
            // A server can require credentials even for the request to close.
            Func<Task>? accepted = closes ? await ensemble.Greeting.IntroduceAsync(stream, name, token) : null;
            if (closes) await stream.WriteAsync(ZooKeeperRequest.CloseSession.ToFrame(xid: 1), token);
            SessionTicket granted = SessionTicket.FromConnectResponse(await FrameReader.ReadAsync(stream, token))
                ?? throw ZooKeeperException.Expired(name, ticket);
            accepted ??= await ensemble.Greeting.IntroduceAsync(stream, name, token);
            await accepted();
            if (!closes) return (stream, granted);
            await FrameReader.ReadAsync(stream, token);
            throw ZooKeeperException.Expired(name, ticket);
        }
    }

    /// <summary>
    /// Sends a request and waits for its response. If the response does not come in time, the connection closes. A server
    /// responds in order, so that time starts at the previous response. Otherwise a long burst would never get through.
    /// </summary>
    public async Task<ZooKeeperResponse> CallAsync(ZooKeeperRequest request)
    {
        PendingRequest pending = new(request, _runtime.Time.GetTimestamp());
        try
        {
            // The stream blocks, so the frame is written when the lock is released. Only the end of the connection may
            // stop this write, because half a frame would destroy everything after it.
            ValueTask written;
            lock (_writing) written = _stream.WriteAsync(request.ToFrame(Expect(pending)), CancellationToken.None);
            await written;
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            Close(Lost(Server, exception));
        }

        return await pending.Response.Task;
    }

    /// <summary>Closes the connection. The session continues to exist.</summary>
    public void Close(ZooKeeperException reason)
    {
        PendingRequest[] pending;
        TaskCompletionSource[] watches;
        lock (_gate)
        {
            if (_end is not null) return;
            Volatile.Write(ref _end, reason);
            pending = [.. _pending.Values];
            watches = [.. _watches.Values];
        }

        _disposal.Unregister();
        _silence.Dispose();
        _stream.Dispose();
        foreach (PendingRequest request in pending) request.Response.TrySetException(reason);
        foreach (TaskCompletionSource watch in watches) watch.TrySetResult();
    }

    private static ZooKeeperException Lost(string server, Exception failed) =>
        new(
            failed is AuthenticationException ? ZooKeeperCode.Untrusted : ZooKeeperCode.ConnectionLoss,
            server,
            failed is EndOfStreamException ? "the server closed the connection" : Reason.Of(failed),
            failed);

    private static ZooKeeperException NoResponse(string server, string what, TimeSpan timeout) =>
        new(ZooKeeperCode.OperationTimeout, server, $"{what}: no response within {timeout.TotalMilliseconds:0} ms");

    private void Start(CancellationToken disposed)
    {
        _disposal = disposed.UnsafeRegister(_ => Close(ZooKeeperException.Disposed(Server)), null);
        _ = _runtime.RunBlocking(ReceiveAsync);
    }

    /// <summary>Registers a request and returns its number. The response may come from now on.</summary>
    private int Expect(PendingRequest request)
    {
        lock (_gate)
        {
            if (_end is not null) throw _end;
            _lastXid = _lastXid == int.MaxValue ? 1 : _lastXid + 1; // Negative numbers have a special meaning.
            _pending.Add(_lastXid, request);
            if (_pending.Count == 1) RestartTimeout();
            return _lastXid;
        }
    }

    private void RestartTimeout()
    {
        _timeout = _timeouts.ForRequest;
        if (_pending.TryGetValue(_lastXid - _pending.Count + 1, out PendingRequest? oldest) && oldest.Request.Renews is { } lease)
            _timeout = _timeouts.ForRenewal(lease, _timeout);
        if (_end is null) _silence.Change(_pending.Count > 0 ? _timeout : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private void TimeOut()
    {
        ZooKeeperRequest oldest;
        lock (_gate)
        {
            if (_pending.Count == 0) return;
            oldest = _pending[_pending.Keys.Min()].Request;
        }

        _timeouts.TimedOut(Server, _timeout);
        Close(NoResponse(Server, $"{oldest.Operation} {oldest.Path}", _timeout));
    }

    private async Task ReceiveAsync()
    {
        try
        {
            while (true) Dispatch(await FrameReader.ReadAsync(_stream, CancellationToken.None));
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException or ObjectDisposedException)
        {
            Close(Lost(Server, exception));
        }
    }

    private void Dispatch(JuteReader frame)
    {
        int xid = frame.Int();
        long zxid = frame.Long();
        ZooKeeperCode code = (ZooKeeperCode)frame.Int();
        if (xid == EventXid)
        {
            ReceiveEvent(frame);
            return;
        }

        if (zxid > 0) Interlocked.Exchange(ref _lastZxid, zxid);
        PendingRequest? pending;
        Task changed;
        lock (_gate)
        {
            if (!_pending.Remove(xid, out pending))
                throw new InvalidDataException($"the server responded to request {xid}, which was not sent");
            _timeouts.Responded(_runtime.Time.GetElapsedTime(pending.SentAt));
            RestartTimeout();
            changed = LeavesWatch(pending.Request, code) ? Watch(pending.Request.Path) : Task.CompletedTask;
        }

        pending.Response.TrySetResult(new ZooKeeperResponse(code, frame, changed));
    }

    /// <summary>Whether the server sets a watch. If the znode does not exist, only the request "exists" sets one.</summary>
    private static bool LeavesWatch(ZooKeeperRequest request, ZooKeeperCode code) =>
        request.Watches && (code == ZooKeeperCode.Ok || (code == ZooKeeperCode.NoNode && request.Operation == ZooKeeperOperation.Exists));

    /// <summary>Registers a watch. This must happen before the next frame is read, because that frame may be its event.</summary>
    private Task Watch(string path)
    {
        if (_end is not null) return Task.CompletedTask;
        if (!_watches.TryGetValue(path, out TaskCompletionSource? watch))
            _watches.Add(path, watch = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        return watch.Task;
    }

    private void ReceiveEvent(JuteReader frame)
    {
        frame.Int(); // The event's type.
        frame.Int(); // The session's state. The caller reads the znode again anyway.
        TaskCompletionSource? watch;
        lock (_gate) _watches.Remove(frame.Text(), out watch);
        watch?.TrySetResult();
    }

    private sealed record PendingRequest(ZooKeeperRequest Request, long SentAt)
    {
        public TaskCompletionSource<ZooKeeperResponse> Response { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
