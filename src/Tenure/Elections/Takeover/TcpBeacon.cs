using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Tenure.Takeover;

/// <summary>
/// A TCP port that is open for as long as this process lives. It sends a greeting on each connection, and then
/// keeps the connection open until the other side closes it or sends anything.
/// </summary>
internal sealed class TcpBeacon
{
    /// <summary>Further connections are closed at once. Their standbys wait for the lease.</summary>
    public const int MaxConnections = 4096;

    public const int IdLength = 16;

    public const int GreetingLength = IdLength + sizeof(ushort);

    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private int _connections;
    private int _watchers;

    /// <inheritdoc cref="IBeaconNetwork.Listen"/>
    public TcpBeacon(IPEndPoint? endpoint)
    {
        // On macOS, an IPv6 connection that is reset before it is accepted can end the process (dotnet/runtime#121848).
        endpoint ??= new IPEndPoint(Socket.OSSupportsIPv6 && !OperatingSystem.IsMacOS() ? IPAddress.IPv6Any : IPAddress.Any, 0);
        Listener = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endpoint.Address.Equals(IPAddress.IPv6Any)) Listener.DualMode = true;
            Listener.Bind(endpoint);
            Listener.Listen();
            int port = ((IPEndPoint)Listener.LocalEndPoint!).Port;
            IEnumerable<IPAddress> addresses = MachineAddresses.For(endpoint.Address).Take(BeaconAddress.MaxEndpoints);
            Address = new BeaconAddress(Guid.NewGuid(), [.. addresses.Select(each => new IPEndPoint(each, port))]);
        }
        catch
        {
            Listener.Dispose();
            throw;
        }

        ThreadPool.UnsafeQueueUserWorkItem(static beacon => _ = beacon.AcceptAsync(), this, preferLocal: false);
    }

    public BeaconAddress Address { get; }

    /// <inheritdoc cref="IBeaconNetwork.CountWatchers"/>
    public int Watchers => Volatile.Read(ref _watchers);

    /// <summary>A child process that inherits this socket delays the takeover until it has ended too.</summary>
    public Socket Listener { get; }

    /// <summary>The beacon's id, and the port from which the connection comes. By the port, a standby notices a proxy.</summary>
    public static byte[] Greeting(Guid id, Socket standby)
    {
        byte[] greeting = new byte[GreetingLength];
        id.ToByteArray(bigEndian: true).CopyTo(greeting, 0);
        BinaryPrimitives.WriteUInt16BigEndian(greeting.AsSpan(IdLength), (ushort)((IPEndPoint)standby.RemoteEndPoint!).Port);
        return greeting;
    }

    /// <summary>Ends a connection whose other machine is gone, and keeps it in the tables of firewalls.</summary>
    public static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            try
            {
                _ = ServeAsync(await Listener.AcceptAsync());
            }
            catch (SocketException)
            {
                // The process has too many open files, or the other side has already gone.
#pragma warning disable RS0030 // The asynchronous socket needs the thread pool anyway.
                await Task.Delay(AcceptPause, TimeProvider.System);
#pragma warning restore RS0030
            }
        }
    }

    private async Task ServeAsync(Socket standby)
    {
        try
        {
            if (Interlocked.Increment(ref _connections) > MaxConnections) return;
            KeepAlive(standby);
            await standby.SendAsync(Greeting(Address.Id, standby));
            Interlocked.Increment(ref _watchers);
            await standby.ReceiveAsync(new byte[1]).SuppressThrowing();
            Interlocked.Decrement(ref _watchers);
        }
        catch (SocketException)
        {
            // The standby has gone.
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
            standby.Dispose();
        }
    }
}
