using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Tenure.Contract;

/// <summary>One connection through a <see cref="Relay"/>, which decides when each piece may pass.</summary>
internal sealed class RelayedConnection(TcpClient client, Relay relay) : IDisposable
{
    private const int LongestPiece = 1 << 16;

    /// <summary>While so many pieces wait in one direction, the relay reads no more.</summary>
    private const int MaxPieces = 256;

    private readonly TcpClient _server = new() { NoDelay = true };
    private bool _awaitsResponse;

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

    /// <summary>Reads ahead of what has passed, so that the delays of successive pieces do not add up.</summary>
    private static async Task ReadAsync(TcpClient from, ChannelWriter<Piece> pieces)
    {
        byte[] buffer = new byte[LongestPiece];
        try
        {
            while (await from.GetStream().ReadAsync(buffer) is var length and > 0)
                await pieces.WriteAsync(new Piece(buffer[..length], Stopwatch.GetTimestamp()));
            pieces.TryComplete();
        }
        catch (Exception exception) when (IsOfConnection(exception))
        {
            pieces.TryComplete(exception);
        }
    }

    private static bool IsOfConnection(Exception failed) => failed is IOException or SocketException or InvalidOperationException;

    private async Task PassAsync(TcpClient from, TcpClient to, Func<Piece, Task> mayPass)
    {
        Channel<Piece> pieces = Channel.CreateBounded<Piece>(MaxPieces);
        _ = ReadAsync(from, pieces.Writer);
        try
        {
            await foreach (Piece piece in pieces.Reader.ReadAllAsync())
            {
                await mayPass(piece);
                await to.GetStream().WriteAsync(piece.Data);
            }

            to.Client.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (IsOfConnection(exception))
        {
            pieces.Writer.TryComplete();
            Dispose(); // If one end cannot receive everything, the other need not wait.
        }
    }

    private Task PassRequestAsync(Piece piece)
    {
        Volatile.Write(ref _awaitsResponse, true);
        return relay.PassRequestAsync(piece.Data.Length);
    }

    private Task PassResponseAsync(Piece piece) =>
        relay.PassResponseAsync(isFirst: Interlocked.Exchange(ref _awaitsResponse, false), piece.ArrivedAt);

    private readonly record struct Piece(byte[] Data, long ArrivedAt);
}
