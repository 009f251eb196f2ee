using System.Net;
using Tenure.Simulator.World;
using Tenure.Takeover;

namespace Tenure.Simulator.Records;

/// <summary>
/// The sockets of one process for the fast takeover. Its kernel accepts, refuses and resets connections also while the process
/// is paused or dead. Only the greeting needs the process.
/// </summary>
internal sealed class SimulatedBeacon : IBeaconNetwork
{
    /// <summary>How long the port may outlive the process, as when a guard has inherited it.</summary>
    public static readonly TimeSpan MaxLinger = TimeSpan.FromMilliseconds(30);

    private static readonly TimeSpan Retransmission = TimeSpan.FromMilliseconds(200);

    /// <summary>Shorter than in production, so that connections time out within a lease.</summary>
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(2);

    private readonly RecordWorld _world;
    private readonly RecordProcess _process;
    private readonly RandomStream _random;
    private readonly BeaconAddress _address;
    private readonly List<Connection> _accepted = [];
    private readonly HashSet<RecordProcess> _misled = [];
    private TimeSpan _rejectsUntil;
    private bool _isClosed;

    public SimulatedBeacon(RecordWorld world, RecordProcess process)
    {
        (_world, _process, _random) = (world, process, RandomStream.Of(world.Seed, $"beacon of {process.Name}"));
        world.Beacons.Add(this);
        int port = world.Beacons.Count;
        // Like that of a container bridge, a first address may lead the standbys to another beacon or to a closed port.
        int wrong = port > 1 && _random.Chance(500) ? 1 + _random.Below(port - 1) : IPEndPoint.MaxPort;
        int[] ports = _random.Chance(300) ? [wrong, port] : [port];
        _address = new(new Guid(port, 0, 0, new byte[8]), [.. ports.Select(each => new IPEndPoint(IPAddress.Loopback, each))]);
    }

    /// <summary>Whether a living process has received the greeting on a connection that is still open.</summary>
    public bool IsWatched => CountWatchers(_address) > 0;

    private TimeSpan Now => _world.Scheduler.Now;

    /// <summary>Whether a firewall has refused a connection of the standby to this beacon.</summary>
    public bool HasMisled(RecordProcess standby) => _misled.Contains(standby);

    public BeaconAddress Listen(IPEndPoint? endpoint) => _address;

    public int CountWatchers(BeaconAddress own) => _accepted.Count(each => each is { IsGreeted: true, IsOver: false });

    public async Task<ConnectionEnd> ConnectAsync(IPEndPoint endpoint, Action<Guid> greeted, CancellationToken cancellationToken)
    {
        Connection connection = new(_process, greeted);
        using CancellationTokenRegistration abort = cancellationToken.Register(() => connection.End(ConnectionEnd.Failed));
        if (_world.Beacons.ElementAtOrDefault(endpoint.Port - 1) is { } server)
        {
            server.Send(connection, () => server.Accept(connection));
            server.KeepAlive(connection);
        }
        else
        {
            _process.Tasks.Start(() => connection.End(ConnectionEnd.Refused));
        }

        return await connection.Ended;
    }

    /// <summary>Resets all connections, as a firewall does that has lost its state.</summary>
    public void Reset()
    {
        foreach (Connection connection in _accepted) Respond(connection, () => connection.End(ConnectionEnd.Closed));
        _accepted.Clear();
    }

    /// <summary>Gives false evidence: a firewall resets all connections, and refuses new ones for a time.</summary>
    public void Reject(TimeSpan duration)
    {
        _rejectsUntil = Now + duration;
        Reset();
    }

    /// <summary>The process has ended.</summary>
    public void Close()
    {
        Reset();
        _world.Scheduler.After(_random.Chance(500) ? TimeSpan.Zero : _random.Between(TimeSpan.Zero, MaxLinger), () =>
        {
            _isClosed = true;
            Reset();
        });
    }

    private void Accept(Connection connection)
    {
        if (_isClosed || Now < _rejectsUntil)
        {
            if (!_isClosed) _misled.Add(connection.Client);
            Respond(connection, () => connection.End(ConnectionEnd.Refused));
            return;
        }

        _accepted.RemoveAll(each => each.IsOver);
        _accepted.Add(connection);
        _process.Tasks.Start(() => Respond(connection, () => connection.Greet(_address.Id)));
    }

    private void Respond(Connection connection, Action receive) => Send(connection, () => connection.Client.Tasks.Start(receive));

    private void Send(Connection connection, Action arrive)
    {
        if (connection.IsOver) return;
        if (IsCut(connection)) _world.Scheduler.After(Retransmission, () => Send(connection, arrive));
        else _world.Scheduler.After(_random.Between(TimeSpan.FromMicroseconds(50), _world.Scenario.MaxLatency), arrive);
    }

    private void KeepAlive(Connection connection) => _world.Scheduler.After(KeepAliveInterval, () =>
    {
        if (connection.IsOver) return;
        if (IsCut(connection)) connection.Client.Tasks.Start(() => connection.End(ConnectionEnd.Failed));
        else KeepAlive(connection);
    });

    private bool IsCut(Connection connection) => Now < _process.CutUntil || Now < connection.Client.CutUntil;

    /// <summary>The client's end of a connection. Its methods run in the client's process.</summary>
    private sealed class Connection(RecordProcess client, Action<Guid> greeted)
    {
        private readonly TaskCompletionSource<ConnectionEnd> _ended = new();

        public RecordProcess Client => client;

        public Task<ConnectionEnd> Ended => _ended.Task;

        public bool IsGreeted { get; private set; }

        public bool IsOver => Ended.IsCompleted || client.IsDead;

        public void Greet(Guid id)
        {
            if (IsOver) return;
            IsGreeted = true;
            greeted(id);
        }

        public void End(ConnectionEnd end) => _ended.TrySetResult(end);
    }
}
