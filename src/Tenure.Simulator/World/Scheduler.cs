using Tenure.Protocols;

namespace Tenure.Simulator.World;

/// <summary>
/// The simulated time. Events are ordered by their time. If the times are equal, the event that was scheduled first
/// comes first. So a run has exactly one order. This is the true time, which no process can read, because each has its
/// own clock.
/// </summary>
internal sealed class Scheduler(TraceHash trace)
{
    private readonly PriorityQueue<Action, EventKey> _events = new();
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private long _scheduled;
    private volatile bool _hasMetOtherThread;

    public TimeSpan Now { get; private set; }

    /// <summary>The number of events so far.</summary>
    public long Happened { get; private set; }

    /// <summary>
    /// Returns false on another thread, and then fails the run: what that thread does comes in an order that the seed does not
    /// decide. An exception on that thread could be swallowed, so the next event throws it.
    /// </summary>
    public bool CheckThread()
    {
        if (Environment.CurrentManagedThreadId != _thread) _hasMetOtherThread = true;
        return !_hasMetOtherThread;
    }

    public void At(TimeSpan time, Action happening)
    {
        if (CheckThread()) _events.Enqueue(happening, new EventKey(Math.Max(time.Ticks, Now.Ticks), ++_scheduled));
    }

    public void After(TimeSpan delay, Action happening) => At(Now + delay, happening);

    /// <summary>
    /// Runs the next event. If there is none until <paramref name="end"/>, the time moves there, and the result is
    /// false.
    /// </summary>
    public bool RunNext(TimeSpan end)
    {
        Invariant.Holds(CheckThread(), "simulated code stays on the simulation's thread");
        if (!_events.TryPeek(out Action? happening, out EventKey key) || key.Ticks > end.Ticks)
        {
            Now = end > Now ? end : Now;
            return false;
        }

        _events.Dequeue();
        Now = new TimeSpan(key.Ticks);
        Happened++;
        trace.Mix((ulong)key.Ticks);
        trace.Mix((ulong)key.Sequence);
        happening();
        return true;
    }

    private readonly record struct EventKey(long Ticks, long Sequence) : IComparable<EventKey>
    {
        public int CompareTo(EventKey other)
        {
            int byTime = Ticks.CompareTo(other.Ticks);
            return byTime != 0 ? byTime : Sequence.CompareTo(other.Sequence);
        }
    }
}
