using Tenure.Simulator.World;

namespace Tenure.Simulator.Network;

/// <summary>One direction between two machines.</summary>
internal sealed class Link<TMessage>(
    Scheduler scheduler, RandomStream random, Func<NetworkOptions> options, Func<bool> isCut, Action<TMessage> deliver)
{
    /// <summary>The most messages that wait on a cut connection. More are dropped at the sender, as from a full queue.</summary>
    private const int MaxHeld = 4096;

    private readonly Queue<(Connection Connection, long Number, TMessage Message)> _held = new();
    private Connection _connection = new(TimeSpan.Zero);

    public TimeSpan LastArrival { get; private set; }

    public bool IsOpen => scheduler.Now >= _connection.OpenAt && !isCut();

    public void Send(TMessage message, bool mayDouble)
    {
        if (options().IsOrdered) SendInOrder(message);
        else SendAlone(message, mayDouble);
    }

    public void Break(TimeSpan dialling)
    {
        // Of all messages on their way, a random number at the end may be lost.
        long underWay = _connection.Sent - _connection.Arrived;
        _connection.LostFrom = Math.Min(_connection.LostFrom, _connection.Arrived + 1 + random.Below((int)underWay + 1));
        _connection = new Connection(scheduler.Now + dialling);
    }

    /// <summary>
    /// The direction has opened. Waiting messages arrive now, in their order, before all messages that are still on
    /// their way.
    /// </summary>
    public void Opened()
    {
        while (_held.TryDequeue(out (Connection Connection, long Number, TMessage Message) held))
            Arrive(held.Connection, held.Number, held.Message);
    }

    private void SendAlone(TMessage message, bool mayDouble)
    {
        NetworkOptions current = options();
        if (random.Chance(current.LossPermille)) return;
        int copies = mayDouble && random.Chance(current.DuplicatePermille) ? 2 : 1;
        for (; copies > 0; copies--)
        {
            TimeSpan arrival = scheduler.Now + Delay(current);
            LastArrival = arrival > LastArrival ? arrival : LastArrival;
            ArriveAlone(arrival, message);
        }

        // Nobody waits for a repeated message, so it does not count as the last arrival.
        if (mayDouble && current.EchoPermille > 0 && random.Chance(current.EchoPermille))
            ArriveAlone(scheduler.Now + random.Between(current.TailDelay, current.EchoDelay), message, isEcho: true);
    }

    /// <summary>
    /// A late repetition is a fault, so none arrives after all faults are over. Otherwise the old messages of a dead leader
    /// could keep its followers from electing another one for seconds.
    /// </summary>
    private void ArriveAlone(TimeSpan arrival, TMessage message, bool isEcho = false) => scheduler.At(arrival, () =>
    {
        if (!isCut() && (!isEcho || options().EchoPermille > 0)) deliver(message);
    });

    private void SendInOrder(TMessage message)
    {
        if (scheduler.Now < _connection.OpenAt || random.Chance(options().LossPermille)) return;
        Travel(_connection, ++_connection.Sent, message);
    }

    private void Travel(Connection connection, long number, TMessage message)
    {
        TimeSpan arrival = scheduler.Now + Delay(options());
        connection.LastArrival = arrival > connection.LastArrival ? arrival : connection.LastArrival;
        LastArrival = connection.LastArrival > LastArrival ? connection.LastArrival : LastArrival;
        scheduler.At(connection.LastArrival, () => Arrive(connection, number, message));
    }

    private void Arrive(Connection connection, long number, TMessage message)
    {
        if (number >= connection.LostFrom) return;
        if (isCut())
        {
            if (options().CutsHold && _held.Count < MaxHeld) _held.Enqueue((connection, number, message));
            return;
        }

        connection.Arrived = number;
        deliver(message);
    }

    private TimeSpan Delay(NetworkOptions current) => random.Chance(current.TailPermille)
        ? random.Between(current.MaxDelay, current.TailDelay)
        : random.Between(current.MinDelay, current.MaxDelay);

    /// <summary>The life of one connection: the messages on it, and from where on it lost them.</summary>
    private sealed class Connection(TimeSpan openAt)
    {
        public TimeSpan OpenAt { get; } = openAt;

        public TimeSpan LastArrival { get; set; }

        public long Sent { get; set; }

        public long Arrived { get; set; }

        public long LostFrom { get; set; } = long.MaxValue;
    }
}
