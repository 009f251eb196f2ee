using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Tenure.Hosting.Tests.Resumption;

internal enum Direction { Requests, Responses }

/// <summary>
/// A stand-in for the network before a server. It can become slow, lose one direction, and reset its connections on one side.
/// </summary>
internal sealed class Wire : IDisposable
{
    /// <summary>A slow connection passes one piece in each interval, which is 64 KiB/s.</summary>
    private const int SlowPiece = 1 << 10;

    private static readonly TimeSpan SlowInterval = TimeSpan.FromMilliseconds(16);

    private readonly ConcurrentDictionary<Socket, Socket> _serverByClient = [];
    private readonly ConcurrentQueue<Socket> _abandoned = [];
    private readonly TcpListener _listener;
    private readonly int _server;
    private readonly ConcurrentDictionary<Direction, bool> _lost = [];
    private volatile bool _isSlow;
    private volatile int _responseDelayMs;

    public Wire(int server, int port = 0)
    {
        _server = server;
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void SlowDown() => _isSlow = true;

    public void DelayResponses(TimeSpan delay) => _responseDelayMs = (int)delay.TotalMilliseconds;

    /// <summary>Loses all bytes in this direction and the end of its stream. New connections are still accepted, as by a proxy.</summary>
    public void Lose(Direction direction) => _lost[direction] = true;

    /// <summary>Resets each connection for its client. The server is not notified, and new connections pass.</summary>
    public void ResetClients()
    {
        foreach (Socket client in _serverByClient.Keys)
        {
            if (!_serverByClient.TryRemove(client, out Socket? server)) continue;
            _abandoned.Enqueue(server);
            client.Close(timeout: 0);
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        ResetClients();
        foreach (Socket server in _abandoned) server.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (true) _ = PassOnAsync(await _listener.AcceptSocketAsync());
    }

    /// <summary>Any failure closes both connections, which is all that the two ends need to know.</summary>
    private async Task PassOnAsync(Socket client)
    {
        client.NoDelay = true;
        Socket server = _serverByClient[client] = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await server.ConnectAsync(IPAddress.Loopback, _server);
            Task requests = CopyAsync(client, server, Direction.Requests), responses = CopyAsync(server, client, Direction.Responses);
            await Task.WhenAny(requests, responses);
            if (_lost.ContainsKey(Direction.Requests)) await responses;
            if (_lost.ContainsKey(Direction.Responses)) await requests;
        }
        finally
        {
            client.Dispose();
            if (_serverByClient.TryRemove(client, out _)) server.Dispose();
        }
    }

    private async Task CopyAsync(Socket from, Socket to, Direction direction)
    {
        Task sent = Task.CompletedTask;
        byte[] buffer = new byte[16 * SlowPiece];
        while (await from.ReceiveAsync(buffer.AsMemory(0, _isSlow ? SlowPiece : buffer.Length)) is var length and > 0)
        {
            if (_isSlow) await Task.Delay(SlowInterval * length / SlowPiece);
            if (_lost.ContainsKey(direction)) continue;
            int delayMs = direction == Direction.Responses ? _responseDelayMs : 0;
            sent = SendAsync(buffer[..length], after: Task.WhenAll(sent, Task.Delay(delayMs)));

            // Waiting for a delayed piece would add its delay to that of the next one.
            if (delayMs == 0) await sent;
        }

        await sent;

        // Only the copy that receives from a broken socket may end, because the news of it can be lost too.
        async Task SendAsync(byte[] piece, Task after)
        {
            await after;
            await ((Task)to.SendAsync(piece)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
