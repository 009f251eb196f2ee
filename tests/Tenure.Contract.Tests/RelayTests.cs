using System.Net;
using System.Net.Sockets;

namespace Tenure.Contract.Tests;

public sealed class RelayTests
{
    /// <summary>A client may finish its handshake in the background, while a test chooses the response to hold.</summary>
    [Fact]
    public async Task A_hold_from_a_response_that_has_passed_begins_with_the_next_one()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using Relay relay = new(((IPEndPoint)listener.LocalEndpoint).Port);
        using Socket client = new(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(IPAddress.Loopback, relay.Port);
        using Socket server = await listener.AcceptSocketAsync();
        await ExchangeAsync(client, server);

        Task held = relay.HoldFromAsync(1);
        Task exchange = ExchangeAsync(client, server);

        (await Task.WhenAny(exchange, held)).ShouldBeSameAs(held);
        relay.Pass();
        await exchange;
    }

    private static async Task ExchangeAsync(Socket client, Socket server)
    {
        byte[] message = [1];
        await client.SendAsync(message);
        await server.ReceiveAsync(message);
        await server.SendAsync(message);
        await client.ReceiveAsync(message);
    }
}
