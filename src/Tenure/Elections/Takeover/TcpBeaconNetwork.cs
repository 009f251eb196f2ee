using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Tenure.Takeover;

/// <summary>The real sockets of the fast takeover. They need the thread pool, so a starved pool delays the takeover.</summary>
internal sealed class TcpBeaconNetwork : IBeaconNetwork
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, TcpBeacon> _beacons = [];

    private TcpBeaconNetwork()
    {
    }

    public static TcpBeaconNetwork Instance { get; } = new();

    public BeaconAddress Listen(IPEndPoint? endpoint) => Open(endpoint).Address;

    public int CountWatchers(BeaconAddress own)
    {
        lock (_gate) return _beacons.Values.First(beacon => beacon.Address == own).Watchers;
    }

    /// <inheritdoc cref="IBeaconNetwork.Listen"/>
    public TcpBeacon Open(IPEndPoint? endpoint)
    {
        lock (_gate)
        {
            string key = $"{endpoint}";
            return _beacons.TryGetValue(key, out TcpBeacon? beacon) ? beacon : _beacons[key] = new TcpBeacon(endpoint);
        }
    }

    public async Task<ConnectionEnd> ConnectAsync(IPEndPoint endpoint, Action<Guid> greeted, CancellationToken cancellationToken)
    {
        try
        {
            using Socket socket = new(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            using Operation operation = new() { RemoteEndPoint = endpoint };
            TcpBeacon.KeepAlive(socket);
            await using CancellationTokenRegistration abort = cancellationToken.UnsafeRegister(_ => socket.Dispose(), null);
            SocketError error = await operation.RunAsync(socket.ConnectAsync);
            bool wasConnected = error == SocketError.Success;
            if (wasConnected) error = await ReceiveAsync(socket, operation, greeted);
            return cancellationToken.IsCancellationRequested ? ConnectionEnd.Failed : EndOf(error, wasConnected);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            return ConnectionEnd.Failed;
        }
    }

    /// <summary>
    /// Says what a socket's error proves about the other process. Only a response of the other side's kernel is evidence. Silence and
    /// unreachable hosts are none.
    /// </summary>
    public static ConnectionEnd EndOf(SocketError error, bool wasConnected) => error switch
    {
        SocketError.ConnectionRefused when !wasConnected => ConnectionEnd.Refused,
        SocketError.ConnectionReset => ConnectionEnd.Closed,
        _ => ConnectionEnd.Failed,
    };

    /// <summary>Returns the error that ends the connection. An orderly close counts as a reset.</summary>
    private static async Task<SocketError> ReceiveAsync(Socket socket, Operation operation, Action<Guid> greeted)
    {
        byte[] buffer = new byte[TcpBeacon.GreetingLength + 1];
        for (int length = 0; length < buffer.Length;)
        {
            operation.SetBuffer(buffer, length, buffer.Length - length);
            if (await operation.RunAsync(socket.ReceiveAsync) is not SocketError.Success and var error) return error;
            if (operation.BytesTransferred == 0) return SocketError.ConnectionReset;
            length += operation.BytesTransferred;
            if (length != TcpBeacon.GreetingLength) continue;
            // Through a proxy, a close and a refusal would only prove the end of the proxy.
            if (BinaryPrimitives.ReadUInt16BigEndian(buffer.AsSpan(TcpBeacon.IdLength)) != ((IPEndPoint)socket.LocalEndPoint!).Port) break;
            greeted(new Guid(buffer.AsSpan(0, TcpBeacon.IdLength), bigEndian: true));
        }

        return SocketError.ProtocolNotSupported;
    }

    /// <summary>Reports errors as values. The first exception of a socket takes 20 ms, because it reads debug symbols.</summary>
    private sealed class Operation() : SocketAsyncEventArgs(unsafeSuppressExecutionContextFlow: true)
    {
        private TaskCompletionSource? _completed;

        public async Task<SocketError> RunAsync(Func<SocketAsyncEventArgs, bool> start)
        {
            TaskCompletionSource completed = _completed = new();
            if (start(this)) await completed.Task;
            return SocketError;
        }

        protected override void OnCompleted(SocketAsyncEventArgs e) => _completed!.SetResult();
    }
}
