using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Tenure.Contract;

/// <summary>One connection through a <see cref="Relay"/>, which decides when each piece may pass.</summary>
internal sealed class RelayedConnection(TcpClient client, Relay relay) : IDisposable
{
    private const int LongestPiece = 1 << 16;

    private readonly TcpClient _server = new() { NoDelay = true };
    private long _requestedAt;

    /// <summary>Returns when both ends have closed the connection, or when the test has broken it.</summary>
    public async Task RunAsync(int server)
    {
        try
        {
            client.NoDelay = true;
            await Task.Delay(relay.ConnectDelay);
            await _server.ConnectAsync(IPAddress.Loopback, server);
            await Task.WhenAll(PassAsync(client, _server, PassRequestAsync), PassAsync(_server, client, PassResponseAsync));
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // No server listens there, or the test has already broken the connection.
        }

        Dispose();
    }

    public void Dispose()
    {
        client.Dispose();
        _server.Dispose();
    }

    private async Task PassAsync(TcpClient from, TcpClient to, Func<int, Task> mayPass)
    {
        byte[] piece = new byte[LongestPiece];
        try
        {
            while (await from.GetStream().ReadAsync(piece) is var length and > 0)
            {
                await mayPass(length);
                await to.GetStream().WriteAsync(piece.AsMemory(0, length));
            }

            to.Client.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is IOException or SocketException or InvalidOperationException)
        {
            Dispose(); // If one end cannot receive everything, the other need not wait.
        }
    }

    private Task PassRequestAsync(int length)
    {
        Volatile.Write(ref _requestedAt, Stopwatch.GetTimestamp());
        return relay.PassRequestAsync(length);
    }

    private Task PassResponseAsync(int length)
    {
        long requestedAt = Interlocked.Exchange(ref _requestedAt, 0);
        return relay.PassResponseAsync(requestedAt > 0 ? requestedAt : null);
    }
}
