using System.Net;
using Tenure.Connections;
using Tenure.Protocols;

namespace Tenure.ZooKeeper.Client;

/// <summary>
/// One session with an ensemble, over one connection at a time. If the connection is lost, the next request continues
/// the session at the next server. The session has expired when a server says so, or when no server has responded for
/// longer than its timeout. The second rule is needed because a server that has lost its data refuses the session
/// forever without a reason.
/// </summary>
internal sealed class ZooKeeperSession(ZooKeeperEnsemble ensemble, TimeSpan timeout)
{
    private readonly Lock _gate = new();
    private Task<ZooKeeperConnection>? _connecting;
    private volatile SessionTicket _ticket = SessionTicket.New(timeout);
    private volatile bool _isExpired;
    private volatile bool _isGivenUp;
    private volatile bool _isClosing;
    private long _lastZxid;
    private long _openedAt;
    private long _lastContact;
    private (HostAddresses Addresses, int Turn)? _lastAttempt;
    private int _next = ensemble.AnyServer();

    /// <summary>The session's identity. Its timeout is the one that the ensemble granted, as soon as there is one.</summary>
    public SessionTicket Ticket => _ticket;

    /// <summary>Whether the session has expired. An expired session never returns.</summary>
    public bool IsExpired => _isExpired || _isGivenUp;

    /// <summary>
    /// When the client requested the present connection. The new server queries the ensemble's leader about the session,
    /// and the leader restarts the session's time.
    /// </summary>
    public MonotonicTime OpenedAt => new(Interlocked.Read(ref _openedAt));

    /// <summary>Connects if there is no connection. It tries each address of each server once.</summary>
    public Task ConnectAsync(CancellationToken cancellationToken) => ConnectedAsync().WaitAsync(cancellationToken);

    /// <summary>Sends a request once, on the present connection or on a new one.</summary>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Stops the wait. The server may still execute the request.</param>
    /// <param name="expected">An error code that the caller expects as a response.</param>
    /// <exception cref="ZooKeeperException">No server responded, or a server refused.</exception>
    public async Task<ZooKeeperResponse> CallAsync(
        ZooKeeperRequest request, CancellationToken cancellationToken, ZooKeeperCode expected = ZooKeeperCode.Ok)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ZooKeeperConnection connection = await ConnectedAsync().WaitAsync(cancellationToken);
        ZooKeeperResponse response = await connection.CallAsync(request).WaitAsync(cancellationToken);
        Interlocked.Exchange(ref _lastContact, ensemble.Clock.Now.Ticks);
        if (response.IsOk && request.Operation == ZooKeeperOperation.Multi)
            response = response with { Code = ZooKeeperMulti.ReadCode(response.Body) };
        if (response.IsOk || response.Code == expected) return response;

        ZooKeeperException refused = ZooKeeperException.Refused(response.Code, connection.Server, request);
        if (response.Code == ZooKeeperCode.SessionExpired) _isExpired = true;
        if (response.Code == ZooKeeperCode.SessionMoved) connection.Close(refused);
        throw refused;
    }

    /// <summary>Waits for a watch, and sends requests from time to time, so that the session does not expire.</summary>
    public async Task KeepAliveUntilAsync(Task changed, CancellationToken cancellationToken)
    {
        TimeSpan interval = Ticket.Timeout / 3;
        while (await Task.WhenAny(changed, ensemble.Runtime.DelayAsync(interval, cancellationToken)) != changed)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                await CallAsync(ZooKeeperRequest.Sync, cancellationToken);
            }
            catch (ZooKeeperException exception) when (exception.IsTransient)
            {
                return; // Without the connection, nobody would report a change.
            }
        }
    }

    /// <summary>
    /// Closes the session at the ensemble, if there is one. It tries only once. It also tries if no server has responded
    /// for longer than the session's timeout, because an ensemble that restarts gives each session its full time again.
    /// </summary>
    public async Task CloseAsync(CancellationToken cancellationToken)
    {
        Task<ZooKeeperConnection>? connecting;
        lock (_gate) connecting = _connecting;
        if (connecting is null) return;
        _isClosing = true;
        if (_ticket.Id == 0) await connecting.WaitAsync(cancellationToken).SuppressThrowing();
        if (_ticket.Id == 0 || _isExpired) return;
        try
        {
            if (connecting is { IsCompletedSuccessfully: true, Result.IsOpen: true })
                await CallAsync(ZooKeeperRequest.CloseSession, cancellationToken);
            else await ensemble.Runtime.Run(ReconnectAsync).WaitAsync(cancellationToken); // An earlier attempt may hang.
        }
        catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.SessionExpired)
        {
            // The session has ended, now or before.
        }
    }

    /// <summary>
    /// Returns the connection. All callers wait for the same new connection, and it is completed even if they stop
    /// waiting.
    /// </summary>
    private Task<ZooKeeperConnection> ConnectedAsync()
    {
        lock (_gate)
        {
            if (_connecting is { IsCompleted: false }) return _connecting;
            if (_connecting is { IsCompletedSuccessfully: true })
            {
                ZooKeeperConnection last = _connecting.Result;
                if (last.IsOpen) return _connecting;
                _lastZxid = Math.Max(_lastZxid, last.LastZxid);
            }

            return _connecting = ensemble.Runtime.Run(ReconnectAsync);
        }
    }

    private async Task<ZooKeeperConnection> ReconnectAsync()
    {
        _lastAttempt?.Addresses.Skip(_lastAttempt.Value.Turn); // Its connection was lost.
        for (int attempts = 1; ; attempts++)
        {
            DnsEndPoint server = ensemble.Servers[_next];
            _next = (_next + 1) % ensemble.Servers.Count;
            HostAddresses addresses = ensemble.Addresses[server];
            int turn = addresses.Turn;
            _lastAttempt = (addresses, turn);
            try
            {
                return await OpenAsync(server);
            }
            catch (ZooKeeperException exception) when (exception.IsWorthRetrying || exception.Code == ZooKeeperCode.Untrusted)
            {
                addresses.Skip(turn);
                if (attempts >= ensemble.Servers.Sum(each => ensemble.Addresses[each].Count)) throw;
                ensemble.Logger.ZooKeeperConnectionFailed(exception.Message);
            }
        }
    }

    private async Task<ZooKeeperConnection> OpenAsync(DnsEndPoint server)
    {
        MonotonicTime opened = ensemble.Clock.Now;
        if (_ticket.Id != 0 && opened - new MonotonicTime(Interlocked.Read(ref _lastContact)) > _ticket.Timeout) _isGivenUp = true;
        bool closes = _isClosing && _ticket.Id != 0;
        if (_isExpired || (_isGivenUp && !closes)) throw ZooKeeperException.Expired($"{server.Host}:{server.Port}", _ticket);
        try
        {
            (ZooKeeperConnection connection, _ticket) = await ZooKeeperConnection.OpenAsync(server, _ticket, _lastZxid, ensemble, closes);
            ensemble.Timeouts.Responded(ensemble.Clock.Now - opened);
            Interlocked.Exchange(ref _openedAt, opened.Ticks);
            Interlocked.Exchange(ref _lastContact, opened.Ticks);
            return connection;
        }
        catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.SessionExpired)
        {
            _isExpired = true;
            throw;
        }
    }
}
