using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Tenure.Redis.Tests;

/// <summary>
/// A stand-in for a server that sends one response on each connection, and then closes it. The client then reports the
/// closed connection whatever the response says, which it does with a real server only in a rare race.
/// </summary>
internal sealed class StandInRedis : IDisposable
{
    public const string WrongPassword = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly byte[] _response;

    public StandInRedis(string response)
    {
        _response = Encoding.ASCII.GetBytes(response);
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true) _ = RespondAsync(await _listener.AcceptSocketAsync());
        }
        catch (Exception exception) when (exception is SocketException or InvalidOperationException)
        {
            // The listener was disposed of.
        }
    }

    private async Task RespondAsync(Socket client)
    {
        try
        {
            await using NetworkStream stream = new(client, ownsSocket: true);
            await stream.ReadExactlyAsync(new byte[1]);
            await stream.WriteAsync(_response);
            client.Shutdown(SocketShutdown.Send);
            // Closing with unread requests would reset the connection, and the response could be lost.
            await stream.CopyToAsync(Stream.Null);
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            // The client closed first.
        }
    }
}
