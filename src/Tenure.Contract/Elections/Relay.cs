using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Tenure.Contract;

/// <summary>
/// A connection to a server on this machine. A test decides what passes. Neither end is notified of data that is held back,
/// and the data may arrive later. This is how a network looks that loses packets, because TCP sends them again.
/// </summary>
public sealed class Relay : IDisposable
{
    /// <summary>In bytes. Anything shorter is a keep-alive message or a confirmation.</summary>
    private const int ShortestQuestion = 32;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _server;
    private readonly Lock _gate = new();
    private readonly List<RelayedConnection> _connections = [];
    private readonly TaskCompletionSource _heldFromHasCome = Signal();
    private TaskCompletionSource _requestsPass = Signal(), _responsesPass = Signal();
    private int _heldFrom;
    private int _responses;
    private int _questions;

    /// <summary>Creates a relay to this port.</summary>
    public Relay(int server)
    {
        _server = server;
        Pass();
        _listener.Start();
        _ = AcceptAsync();
    }

    /// <summary>The port where the relay listens.</summary>
    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The approximate number of requests to the server. A request that is sent in two pieces counts twice.</summary>
    public int Questions => Volatile.Read(ref _questions);

    /// <summary>How long all data from the server is under way, so the shortest time from a request to its response.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>How long each new connection takes before anything passes, as with a slow DNS, TLS or login.</summary>
    public TimeSpan ConnectDelay { get; set; }

    /// <summary>How many connections the relay has accepted since the last <see cref="Break"/>.</summary>
    public int Connections
    {
        get
        {
            lock (_gate) return _connections.Count;
        }
    }

    /// <summary>From now on, requests pass and responses are held back.</summary>
    public void HoldAnswers()
    {
        lock (_gate) _responsesPass = Held(_responsesPass);
    }

    /// <summary>From now on, requests are held back, and what the server sends passes.</summary>
    public void HoldRequests()
    {
        lock (_gate) _requestsPass = Held(_requestsPass);
    }

    /// <summary>From now on, nothing passes.</summary>
    public void HoldAll()
    {
        lock (_gate) (_requestsPass, _responsesPass) = (Held(_requestsPass), Held(_responsesPass));
    }

    /// <summary>
    /// Holds back all responses from this one on, counted from 1 over all connections. The task completes when that
    /// response arrives at the relay, so the server has executed the request. If it has already passed, the hold begins
    /// with the next one.
    /// </summary>
    public Task HoldFromAsync(int answer)
    {
        lock (_gate)
        {
            _heldFrom = answer;
            return _heldFromHasCome.Task;
        }
    }

    /// <summary>From now on, everything passes. Data that was held back arrives late.</summary>
    public void Pass()
    {
        lock (_gate)
        {
            _heldFrom = 0;
            _requestsPass.TrySetResult();
            _responsesPass.TrySetResult();
        }
    }

    /// <summary>Closes all connections and drops the data that was held back. New connections pass everything.</summary>
    public void Break()
    {
        lock (_gate)
        {
            foreach (RelayedConnection connection in _connections) connection.Dispose();
            _connections.Clear();
        }

        Pass();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _listener.Dispose();
        Break();
    }

    /// <summary>How many responses have arrived so far.</summary>
    internal int Responses => Volatile.Read(ref _responses);

    /// <summary>Returns when a piece of a request may pass.</summary>
    internal Task PassRequestAsync(int length)
    {
        if (length >= ShortestQuestion) Interlocked.Increment(ref _questions);
        lock (_gate) return _requestsPass.Task;
    }

    /// <summary>Returns when a piece of a response may pass.</summary>
    /// <param name="isFirst">Whether it is the first piece since a request.</param>
    /// <param name="arrivedAt">When the piece reached the relay.</param>
    internal async Task PassResponseAsync(bool isFirst, long arrivedAt)
    {
        if (isFirst)
        {
            lock (_gate)
            {
                _responses++;
                if (_heldFrom > 0 && _responses >= _heldFrom)
                {
                    _responsesPass = Held(_responsesPass);
                    _heldFromHasCome.TrySetResult();
                }
            }
        }

        TimeSpan left = Delay - Stopwatch.GetElapsedTime(arrivedAt);
        if (left > TimeSpan.Zero) await Task.Delay(left);
        Task passes;
        lock (_gate) passes = _responsesPass.Task;
        await passes;
    }

    private static TaskCompletionSource Signal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static TaskCompletionSource Held(TaskCompletionSource passes) => passes.Task.IsCompleted ? Signal() : passes;

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                RelayedConnection connection = new(await _listener.AcceptTcpClientAsync(), this);
                lock (_gate) _connections.Add(connection);
                _ = connection.RunAsync(_server);
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
