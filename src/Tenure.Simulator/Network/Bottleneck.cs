using Tenure.Simulator.World;

namespace Tenure.Simulator.Network;

/// <summary>A part of the network with a limited bandwidth. The connections through it take turns, and each keeps its order.</summary>
internal sealed class Bottleneck(Scheduler scheduler, int bytesPerSecond)
{
    /// <summary>The most frames that wait on one connection. Further ones are dropped, as in production.</summary>
    private const int MaxQueued = 4096;

    /// <summary>A short frame waits one turn for each other busy connection, as it would in a router's queue.</summary>
    private const int TurnsPerSecond = 100;

    private readonly Dictionary<Route, Queue<Frame>> _queues = [];
    private readonly Queue<Route> _turns = new();

    /// <param name="passed">Called when the frame's last byte has passed.</param>
    public void Send(Route route, int bytes, Action passed)
    {
        bool isIdle = _turns.Count == 0;
        if (!_queues.TryGetValue(route, out Queue<Frame>? queue))
        {
            _queues.Add(route, queue = new Queue<Frame>());
            _turns.Enqueue(route);
        }

        if (queue.Count < MaxQueued) queue.Enqueue(new Frame(passed) { Remaining = bytes });
        if (isIdle) BeginTurn();
    }

    /// <summary>The connection has broken, so its waiting frames are lost.</summary>
    public void Drop(Route route) => _queues.GetValueOrDefault(route)?.Clear();

    private void BeginTurn()
    {
        int share = bytesPerSecond / TurnsPerSecond;
        int sent = 0;
        foreach (Frame frame in _queues[_turns.Peek()])
        {
            int part = Math.Min(frame.Remaining, share - sent);
            frame.Remaining -= part;
            sent += part;
            if (sent == share) break;
        }

        scheduler.After(new TimeSpan(sent * TimeSpan.TicksPerSecond / bytesPerSecond), EndTurn);
    }

    private void EndTurn()
    {
        Route route = _turns.Dequeue();
        Queue<Frame> queue = _queues[route];
        while (queue.TryPeek(out Frame? first) && first.Remaining == 0) queue.Dequeue().Passed();
        if (queue.Count > 0) _turns.Enqueue(route);
        else _queues.Remove(route);
        if (_turns.Count > 0) BeginTurn();
    }

    private sealed record Frame(Action Passed)
    {
        public int Remaining { get; set; }
    }
}
