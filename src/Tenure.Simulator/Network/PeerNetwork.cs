using Tenure.Simulator.World;

namespace Tenure.Simulator.Network;

/// <summary>
/// The network between the members. Each direction has a connection for bulk frames and one for urgent frames. They have
/// their own delays and losses, and share the bandwidth.
/// </summary>
internal sealed class PeerNetwork(Scheduler scheduler, Connectivity connectivity, ulong seed, Action<Route, byte[]> deliver)
{
    private readonly SimulatedNetwork<byte[]> _bulk =
        new(scheduler, connectivity, seed, "peers", (from, to, frame) => deliver(new Route(from, to, IsUrgent: false), frame));

    private readonly SimulatedNetwork<byte[]> _urgent =
        new(scheduler, connectivity, seed, "urgent peers", (from, to, frame) => deliver(new Route(from, to, IsUrgent: true), frame));

    private readonly Dictionary<(int From, int To), Bottleneck> _bottlenecks = [];

    public NetworkOptions Options
    {
        get => _urgent.Options;
        set
        {
            _urgent.Options = value;
            _bulk.Options = value with { TailPermille = value.TailPermille + value.BulkTailPermille };
        }
    }

    /// <summary>From now on, these directions share this bandwidth. It replaces their earlier limit.</summary>
    public void Limit(IEnumerable<(int From, int To)> directions, int bytesPerSecond)
    {
        Bottleneck shared = new(scheduler, bytesPerSecond);
        foreach ((int From, int To) direction in directions) _bottlenecks[direction] = shared;
    }

    /// <param name="mayDouble">Whether the frame may arrive twice.</param>
    public void Send(Route route, byte[] frame, bool mayDouble)
    {
        (int from, int to, bool isUrgent) = route;
        SimulatedNetwork<byte[]> network = isUrgent && Options.HasUrgentConnections ? _urgent : _bulk;
        if (!_bottlenecks.TryGetValue((from, to), out Bottleneck? bottleneck)) network.Send(from, to, frame, mayDouble);
        else if (network.IsOpen(from, to))
            bottleneck.Send(route with { IsUrgent = network == _urgent }, frame.Length, () => network.Send(from, to, frame, mayDouble));
    }

    /// <inheritdoc cref="SimulatedNetwork{TMessage}.Break"/>
    public void Break(Route route, TimeSpan dialling)
    {
        _bottlenecks.GetValueOrDefault((route.From, route.To))?.Drop(route);
        (route.IsUrgent ? _urgent : _bulk).Break(route.From, route.To, dialling);
    }

    /// <summary>Breaks both connections of a direction.</summary>
    public void Break(int from, int to, TimeSpan dialling)
    {
        Break(new Route(from, to, IsUrgent: false), dialling);
        Break(new Route(from, to, IsUrgent: true), dialling);
    }

    /// <inheritdoc cref="SimulatedNetwork{TMessage}.LastArrival"/>
    public TimeSpan LastArrival(int from, int to) => new(Math.Max(_bulk.LastArrival(from, to).Ticks, _urgent.LastArrival(from, to).Ticks));
}
