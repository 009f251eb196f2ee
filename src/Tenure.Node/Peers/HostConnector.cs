using System.Net;
using System.Net.Sockets;

namespace Tenure.Node.Peers;

/// <summary>
/// Opens a TCP connection to a host. It tries all addresses side by side (RFC 8305), so that one that does not respond
/// does not use up the time of the others.
/// </summary>
/// <param name="timeout">How long each address may take.</param>
internal sealed class HostConnector(PeerSockets sockets, TimeSpan timeout, TimeProvider time)
{
    /// <summary>Further addresses of a name wait for an attempt that begins at another one.</summary>
    private const int MaxAddresses = 16;

    /// <summary>The head start of each address over the next one.</summary>
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(50);

    /// <param name="first">The number of the address to begin with. It wraps around.</param>
    /// <exception cref="ConnectException">The name has no address, or none of them accepts the connection.</exception>
    public async Task<(Socket Socket, IPEndPoint Remote)> ConnectAsync(
        string host, int port, uint first, CancellationToken cancellationToken)
    {
        IPAddress[] addresses = await sockets.Resolver.ResolveAsync(host, time, cancellationToken);
        int start = (int)(first % addresses.Length);
        return await ConnectAsync(
            [.. addresses[start..].Concat(addresses[..start]).Take(MaxAddresses).Select(address => new IPEndPoint(address, port))],
            cancellationToken);
    }

    /// <exception cref="ConnectException">None of the addresses accepts the connection.</exception>
    public async Task<(Socket Socket, IPEndPoint Remote)> ConnectAsync(IPEndPoint[] endpoints, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var results = new (Socket? Socket, Exception? Error)[endpoints.Length];
        await Task.WhenAll(endpoints.Select((endpoint, index) => sockets.Start(async () =>
        {
            results[index] = await TryConnectAsync(endpoint, index * AttemptDelay, race.Token);
            if (results[index].Socket is not null) race.Cancel(); // CancelAsync would wait for the thread pool.
        })));

        int winner = Array.FindIndex(results, result => result.Socket is not null);
        foreach ((Socket? surplus, _) in results[(winner + 1)..]) surplus?.Dispose();
        if (winner >= 0) return (results[winner].Socket!, endpoints[winner]);

        cancellationToken.ThrowIfCancellationRequested();
        throw new ConnectException(
            string.Join(", ", endpoints.Zip(results, (endpoint, result) => $"{ConnectException.Describe(result.Error!)} at {endpoint}")
                .Order(StringComparer.Ordinal)),
            results.All(result => result.Error is SocketException { SocketErrorCode: SocketError.ConnectionRefused }));
    }

    private async Task<(Socket? Socket, Exception? Error)> TryConnectAsync(
        IPEndPoint endpoint, TimeSpan delay, CancellationToken cancellationToken)
    {
        Socket? socket = null;
        try
        {
            await Task.Delay(delay, time, cancellationToken);
            using CancellationTokenSource late = new(timeout, time);
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
            socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await sockets.ConnectAsync(socket, endpoint, deadline.Token);
            if (!endpoint.Equals(socket.LocalEndPoint)) return (socket, null);

            // Without a listener, the kernel may choose the peer's port for this end, and connect it to itself. An orderly
            // close would keep that port from the peer for a minute.
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
            throw new SocketException((int)SocketError.ConnectionRefused);
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            socket?.Dispose();
            return (null, exception);
        }
    }
}
