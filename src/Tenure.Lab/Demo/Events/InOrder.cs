namespace Tenure.Lab.Demo.Events;

/// <summary>
/// Passes events on in the order in which they happened. The demo learns of a worker's event a moment later than of its
/// own events. So each event waits here until no earlier event can still be on its way.
/// </summary>
internal sealed class InOrder(Action<DemoEvent> next)
{
    /// <summary>In seconds. A line from a worker takes far less time to arrive.</summary>
    private const double Slack = 1;

    // The queue holds only the events of the last second, the slack.
    private readonly PriorityQueue<DemoEvent, (double At, long Number)> _waiting = new();
    private readonly Lock _gate = new();
    private long _count;

    public void Add(DemoEvent happened)
    {
        lock (_gate)
        {
            _waiting.Enqueue(happened, (happened.At, _count++));
            HandOn(upTo: happened is Verdict ? double.PositiveInfinity : happened.At - Slack);
        }
    }

    /// <summary>Passes on the rest: no further event comes.</summary>
    public void End()
    {
        lock (_gate) HandOn(upTo: double.PositiveInfinity);
    }

    private void HandOn(double upTo)
    {
        while (_waiting.TryPeek(out DemoEvent? earliest, out (double At, long) _) && earliest.At <= upTo)
        {
            _waiting.Dequeue();
            next(earliest);
        }
    }
}
