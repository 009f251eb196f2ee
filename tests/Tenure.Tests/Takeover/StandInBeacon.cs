using System.Net;
using System.Net.Sockets;
using Tenure.Takeover;

namespace Tenure.Tests.Takeover;

/// <summary>A real port that stands in for the beacon of another process, because a beacon cannot be closed.</summary>
internal sealed class StandInBeacon : IDisposable
{
    private readonly TcpListener _listener;
    private readonly List<Socket> _accepted = [];

    public StandInBeacon(BeaconAddress? address = null)
    {
        _listener = new(address?.Endpoints[0] ?? new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Start();
        Address = address ?? new(Guid.NewGuid(), [(IPEndPoint)_listener.LocalEndpoint]);
        _ = AcceptAsync().SuppressThrowing();
    }

    public BeaconAddress Address { get; }

    public int OpenConnections
    {
        get
        {
            lock (_accepted) return _accepted.Count(socket => !socket.Poll(0, SelectMode.SelectRead));
        }
    }

    /// <summary>What this process knows of the beacon. It stays at "connecting" unless somebody else watches.</summary>
    public PeerState State
    {
        get
        {
            PeerWatch watch = PeerWatches.OfProcess.Acquire(Address);
            PeerState state = watch.Status.State;
            PeerWatches.OfProcess.Release(watch);
            return state;
        }
    }

    public async Task CrashWhenWatchedAsync()
    {
        await Eventually.IsTrueAsync("the beacon is watched", () => OpenConnections > 0 && State == PeerState.Reached);
        Dispose();
        await Eventually.IsTrueAsync("the crash is noticed", () => State == PeerState.Crashed);
    }

    public void Dispose()
    {
        _listener.Dispose();
        lock (_accepted) _accepted.ForEach(socket => socket.Dispose());
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            Socket socket = await _listener.AcceptSocketAsync();
            lock (_accepted) _accepted.Add(socket);
            socket.Send(TcpBeacon.Greeting(Address.Id, socket), SocketFlags.None, out SocketError _);
        }
    }
}
