using System.Data.Common;
using System.Net;
using System.Net.Sockets;

namespace Tenure.Sql.Tests;

public sealed class MySqlHandshakeTests
{
    /// <summary>The listener is a stand-in for a server that offers TLS, and then stalls.</summary>
    [Fact]
    public async Task A_cancellation_during_a_handshake_of_Oracles_driver_does_not_throw_at_whoever_cancels()
    {
        const int RequestForTls = 36;
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        await using DbDataSource source = MySql.Data.MySqlClient.MySqlClientFactory.Instance.CreateDataSource(
            $"Server=127.0.0.1;Port={((IPEndPoint)listener.LocalEndpoint).Port};User ID=app;Connection Timeout=600");
        using CancellationTokenSource timeout = new();
        Task read = Task.Run(() => new SqlFence("report").Over(source).GetStatusAsync(timeout.Token));

        using (TcpClient client = await listener.AcceptTcpClientAsync())
        {
            byte[] allCapabilities = [0xff, 0xff, 0xff, 2, 0, 0xff, 0xdf];
            byte[] greeting =
            [
                10, .. "8.4.2\0"u8, 1, 0, 0, 0, .. "12345678\0"u8, .. allCapabilities, 21, .. new byte[10],
                .. "123456789012\0caching_sha2_password\0"u8,
            ];
            await client.GetStream().WriteAsync((byte[])[(byte)greeting.Length, 0, 0, 0, .. greeting]);
            await client.GetStream().ReadExactlyAsync(new byte[RequestForTls + 1]);

            Should.NotThrow(timeout.Cancel);
        }

        await Should.ThrowAsync<Exception>(read);
    }
}
