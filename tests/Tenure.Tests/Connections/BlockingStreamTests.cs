using System.Net;
using System.Net.Sockets;
using System.Reflection;
using Tenure.Connections;

namespace Tenure.Tests.Connections;

public sealed class BlockingStreamTests
{
    [Fact]
    public async Task A_read_that_races_with_disposal_fails_like_a_lost_connection()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndpoint);
        await using BlockingStream stream = new(socket);

        // A stand-in for the race: the stream has passed its check for disposal, and is then no longer readable.
        typeof(NetworkStream).GetProperty("Readable", BindingFlags.Instance | BindingFlags.NonPublic)!.SetValue(stream, false);

        await Should.ThrowAsync<IOException>(() => stream.ReadExactlyAsync(new byte[1]).AsTask());
    }
}
