using System.Net;
using System.Net.Sockets;
using Tenure.Node.Peers;

namespace Tenure.Node.Tests.Peers;

public sealed class HostConnectorTests
{
    [Fact]
    public async Task A_connection_to_itself_counts_as_refused()
    {
        HostConnector connector = new(new SamePortSockets(), TimeSpan.FromSeconds(30), TimeProvider.System);

        await Should.ThrowAsync<ConnectException>(
            () => connector.ConnectAsync([new IPEndPoint(IPAddress.Loopback, 0)], CancellationToken.None));
    }

    /// <summary>Forces what the kernel does by chance: both ends get the same free port.</summary>
    private sealed class SamePortSockets : PeerSockets
    {
        public override ValueTask ConnectAsync(Socket socket, EndPoint peer, CancellationToken cancellationToken)
        {
            socket.Bind(peer);
            ((IPEndPoint)peer).Port = ((IPEndPoint)socket.LocalEndPoint!).Port;
            return socket.ConnectAsync(peer, cancellationToken);
        }
    }
}
