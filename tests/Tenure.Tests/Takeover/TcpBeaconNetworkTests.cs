using System.Net;
using System.Net.Sockets;
using Tenure.Takeover;

namespace Tenure.Tests.Takeover;

/// <summary>Silence is no evidence of a crash.</summary>
public sealed class TcpBeaconNetworkTests
{
    [Theory]
    [InlineData(false, new[] { SocketError.ConnectionReset, SocketError.ConnectionRefused })]
    [InlineData(true, new[] { SocketError.ConnectionReset })]
    public void No_error_but_a_reset_or_a_refusal_is_evidence(bool wasConnected, SocketError[] evidence) =>
        Enum.GetValues<SocketError>().Where(error => TcpBeaconNetwork.EndOf(error, wasConnected) != ConnectionEnd.Failed)
            .ShouldBe(evidence, ignoreOrder: true);

    [Fact]
    public async Task A_silent_connection_that_is_given_up_is_no_evidence()
    {
        using TcpListener port = new(IPAddress.Loopback, 0);
        port.Start();
        using CancellationTokenSource timeout = new();
        Task<ConnectionEnd> end = TcpBeaconNetwork.Instance.ConnectAsync((IPEndPoint)port.LocalEndpoint, _ => { }, timeout.Token);
        using Socket silent = await port.AcceptSocketAsync().WaitAsync(Eventually.Deadline);

        await timeout.CancelAsync();

        (await end.WaitAsync(Eventually.Deadline)).ShouldBe(ConnectionEnd.Failed);
    }
}
