using Tenure.Simulator.World;

namespace Tenure.Simulator.Network;

/// <summary>Carries messages between machines with the delays and losses in its options. Machines are numbered from 0.</summary>
/// <param name="name">The name of the network, which separates its random choices from those of others.</param>
/// <param name="deliver">Passes a message to its receiver, with the numbers of the sender and the receiver.</param>
internal sealed class SimulatedNetwork<TMessage>(
    Scheduler scheduler, Connectivity connectivity, ulong seed, string name, Action<int, int, TMessage> deliver)
{
    private readonly Dictionary<(int From, int To), Link<TMessage>> _links = [];

    public NetworkOptions Options { get; set; } = new();

    /// <summary>The number of sent messages.</summary>
    public long Sent { get; private set; }

    /// <param name="mayDouble">Whether the message may arrive twice.</param>
    public void Send(int from, int to, TMessage message, bool mayDouble = true)
    {
        Sent++;
        LinkOf(from, to).Send(message, mayDouble);
    }

    /// <summary>
    /// Breaks the connection. Its last messages are lost, and a new connection exists after
    /// <paramref name="dialling"/>.
    /// </summary>
    public void Break(int from, int to, TimeSpan dialling) => LinkOf(from, to).Break(dialling);

    /// <summary>Whether a connection exists, and its direction is not cut.</summary>
    public bool IsOpen(int from, int to) => LinkOf(from, to).IsOpen;

    /// <summary>Returns when all present messages will have arrived, except for the lost ones.</summary>
    public TimeSpan LastArrival(int from, int to) => LinkOf(from, to).LastArrival;

    private Link<TMessage> LinkOf(int from, int to)
    {
        if (_links.TryGetValue((from, to), out Link<TMessage>? link)) return link;
        RandomStream random = RandomStream.Of(seed, $"{name} {from} {to}");
        link = new Link<TMessage>(
            scheduler, random, () => Options, () => connectivity.IsCut(from, to), message => deliver(from, to, message));
        connectivity.Opened += (openedFrom, openedTo) =>
        {
            if (openedFrom == from && openedTo == to) link.Opened();
        };
        _links.Add((from, to), link);
        return link;
    }
}
