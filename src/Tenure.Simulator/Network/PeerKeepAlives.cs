using Tenure.Node.Peers;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Network;

/// <summary>
/// Connections between members that die without a sign. Such a connection loses everything until production's
/// <see cref="ConnectionLiveness"/> gives it up: the end of the faults does not repair it. This class also checks that a
/// dead connection is replaced in time, and that a working one is not.
/// </summary>
internal sealed class PeerKeepAlives
{
    private const string Checker = "connection-liveness";

    /// <summary>In election timeouts. After two replacements, the member may take the link for a slow one.</summary>
    private const int MaxDelay = 4, MaxDelayOnSlowLink = 11;

    /// <summary>The time in which a keep-alive and its response pass over a working connection.</summary>
    private static readonly TimeSpan RoundTrip = 3 * ConnectionLiveness.Interval;

    private readonly SimulatedWorld _world;
    private readonly TimeSpan _electionTimeout;
    private readonly RandomStream _random;

    /// <summary>By the numbers of the dialer and of the acceptor.</summary>
    private readonly SortedDictionary<(int From, int To), Connection> _connections = [];

    public PeerKeepAlives(SimulatedWorld world, TimeSpan electionTimeout)
    {
        (_world, _electionTimeout) = (world, electionTimeout);
        _random = RandomStream.Of(world.Seed, "keep-alives");
        foreach (NodeMachine dialer in world.Machines)
        {
            foreach (NodeMachine acceptor in world.Machines.Where(machine => machine != dialer))
            {
                var connection = new Connection(dialer, acceptor, electionTimeout);
                _connections.Add((dialer.Number, acceptor.Number), connection);
                Repeat(_random.Between(TimeSpan.Zero, ConnectionLiveness.Interval), connection, TickAtDialer);
                Repeat(_random.Between(TimeSpan.Zero, ConnectionLiveness.Interval), connection, TickAtAcceptor);
            }
        }
    }

    /// <summary>Whether no connection between running members is dead, or about to be replaced.</summary>
    public bool AreSettled => _connections.Values.All(connection =>
        connection is not { Dialer.IsRunning: true, Acceptor.IsRunning: true }
            || connection is { Loss: SilentLoss.None, IsReplacementReady: false });

    public bool LosesFrames(Route route)
    {
        Connection connection = _connections[(route.From, route.To)];
        return connection.Loss.HasFlag(SilentLoss.Frames) && (connection.OnlyDead ?? route) == route;
    }

    /// <summary>Like <see cref="Silence"/>, but if the direction has two connections, one of them keeps working.</summary>
    public bool SilenceOne(NodeMachine dialer, NodeMachine acceptor, SilentLoss loss)
    {
        if (!Silence(dialer, acceptor, loss)) return false;
        bool isUrgent = _world.Peers.Options.HasUrgentConnections && _random.Chance(500);
        _connections[(dialer.Number, acceptor.Number)].OnlyDead = new Route(dialer.Number, acceptor.Number, isUrgent);
        return true;
    }

    /// <summary>Lets the connections of a direction die. Returns false if there are none, or if one is dead already.</summary>
    public bool Silence(NodeMachine dialer, NodeMachine acceptor, SilentLoss loss)
    {
        if (dialer == acceptor || !dialer.IsRunning || !acceptor.IsRunning) return false;
        Connection connection = _connections[(dialer.Number, acceptor.Number)];
        if (connection.Loss != SilentLoss.None) return false;
        (connection.Loss, connection.Disturbed) = (loss, _world.Scheduler.Now);
        _world.Observations.Publish(new ConnectionDied(dialer.Id, acceptor.Id));
        return true;
    }

    /// <summary>The connections that a process has dialed end with it. Dead ones to it stay, because no close passes them.</summary>
    public void ProcessEnded(NodeMachine machine)
    {
        foreach (Connection connection in _connections.Values.Where(connection => connection.Dialer == machine))
        {
            connection.AtDialer = new ConnectionLiveness(_electionTimeout);
            Renew(connection, replacesSilent: false);
        }
    }

    private void Repeat(TimeSpan delay, Connection connection, Action<Connection> tick) => _world.Scheduler.After(delay, () =>
    {
        if (!CanConnect(connection) || connection.Dialer.Process is not { IsStopped: false }) connection.Disturbed = _world.Scheduler.Now;
        tick(connection);
        Repeat(ConnectionLiveness.Interval, connection, tick);
    });

    private void TickAtAcceptor(Connection connection)
    {
        if (connection.Acceptor.Process is not { IsStopped: false }) return;
        connection.AtAcceptor.Tick(connection.HasKeepAlive);
        connection.HasKeepAlive = false;
        connection.HasResponse |= connection.AtAcceptor.ShouldRespond && !connection.Loss.HasFlag(SilentLoss.Responses)
            && !IsCut(connection.Acceptor, connection.Dialer);
    }

    private void TickAtDialer(Connection connection)
    {
        if (connection.Dialer.Process is not { IsStopped: false }) return;
        if (!connection.Acceptor.IsRunning && connection.Loss == SilentLoss.None)
        {
            // The world has closed this connection, and opens the next one.
            Renew(connection, replacesSilent: false);
            return;
        }

        connection.HasKeepAlive |= !connection.Loss.HasFlag(SilentLoss.Frames) && !IsCut(connection.Dialer, connection.Acceptor);
        ConnectionHealth health = connection.AtDialer.Tick(connection.HasResponse);
        connection.HasResponse = false;
        Check(connection, health);
        if (health == ConnectionHealth.Dead || (health == ConnectionHealth.Silent && connection.IsReplacementReady)) Replace(connection);
        else connection.IsReplacementReady = health == ConnectionHealth.Silent && CanConnect(connection);
    }

    private void Check(Connection connection, ConnectionHealth health)
    {
        TimeSpan undisturbed = _world.Scheduler.Now - connection.Disturbed;
        string? problem = connection.Loss == SilentLoss.None
            ? health != ConnectionHealth.Alive && undisturbed > RoundTrip ? "gives up a working connection" : null
            : undisturbed > (connection.Replacements < 2 ? MaxDelay : MaxDelayOnSlowLink) * _electionTimeout
                ? "still uses a dead connection"
                : null;
        if (problem is null) return;
        _world.Observations.Report(new Violation(
            Checker, $"member {connection.Dialer.Id} {problem} to member {connection.Acceptor.Id} after "
                + $"{undisturbed.TotalMilliseconds:0} ms without another fault"));
    }

    private void Replace(Connection connection)
    {
        (int from, int to) = (connection.Dialer.Number, connection.Acceptor.Number);
        if (connection is { Acceptor.IsRunning: true, OnlyDead: { } dead }) _world.Peers.Break(dead, TimeSpan.Zero);
        else if (connection.Acceptor.IsRunning) _world.Peers.Break(from, to, TimeSpan.Zero);
        if (connection.IsReplacementReady)
        {
            connection.Replacements++;
            _connections[(to, from)].AtDialer.Hint();
        }

        Renew(connection, connection.IsReplacementReady);
    }

    private void Renew(Connection connection, bool replacesSilent)
    {
        if (connection.Loss != SilentLoss.None)
            _world.Observations.Publish(new DeadConnectionClosed(connection.Dialer.Id, connection.Acceptor.Id));
        connection.OnlyDead = null;
        connection.AtDialer.Connected(replacesSilent);
        connection.AtAcceptor.Connected(replacesSilent: false);
        (connection.Loss, connection.IsReplacementReady, connection.HasKeepAlive, connection.HasResponse) =
            (SilentLoss.None, false, true, true);
    }

    private bool CanConnect(Connection connection) =>
        connection.Acceptor.Process is { IsStopped: false } && !IsCut(connection.Dialer, connection.Acceptor)
            && !IsCut(connection.Acceptor, connection.Dialer);

    private bool IsCut(NodeMachine from, NodeMachine to) => _world.Connectivity.IsCut(from.Number, to.Number);

    /// <summary>The present connection from one member to another, with both its ends.</summary>
    private sealed class Connection(NodeMachine dialer, NodeMachine acceptor, TimeSpan electionTimeout)
    {
        public NodeMachine Dialer => dialer;

        public NodeMachine Acceptor => acceptor;

        public ConnectionLiveness AtDialer { get; set; } = new(electionTimeout);

        public ConnectionLiveness AtAcceptor { get; } = new(electionTimeout);

        public SilentLoss Loss { get; set; }

        /// <summary>The connection that has this loss; null if both connections of the direction are alike.</summary>
        public Route? OnlyDead { get; set; }

        /// <summary>Whether a keep-alive has reached the acceptor since its last tick.</summary>
        public bool HasKeepAlive { get; set; } = true;

        /// <summary>Whether a response has reached the dialer since its last tick.</summary>
        public bool HasResponse { get; set; } = true;

        public bool IsReplacementReady { get; set; }

        public int Replacements { get; set; }

        /// <summary>When the connection died, or a fault of an end or of the network was last seen.</summary>
        public TimeSpan Disturbed { get; set; }
    }
}

/// <summary>The directions in which a connection loses everything.</summary>
[Flags]
internal enum SilentLoss
{
    None = 0,

    /// <summary>From the dialer to the acceptor.</summary>
    Frames = 1,

    /// <summary>From the acceptor to the dialer.</summary>
    Responses = 2,

    Both = Frames | Responses,
}
