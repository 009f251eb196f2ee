namespace Tenure.Lab.Demo.Events;

/// <summary>
/// All events so far, in the order in which this process learned of them. Scenes wait here for an event, with a
/// deadline, and checks look back. The chronicle keeps all events: a run ends within a minute or two.
/// </summary>
internal sealed class Chronicle(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly List<DemoEvent> _events = [];
    private readonly double _start = Seconds(time);
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Raised for each event, one at a time and in order.</summary>
    public event Action<DemoEvent>? Recorded;

    /// <summary>The number of events so far. A scene that waits for later events starts at this position.</summary>
    public int Position
    {
        get
        {
            lock (_gate) return _events.Count;
        }
    }

    /// <summary>The events so far.</summary>
    public IReadOnlyList<DemoEvent> All
    {
        get
        {
            lock (_gate) return [.. _events];
        }
    }

    /// <summary>The time of the machine's monotonic clock, in seconds. All processes of the machine share this clock.</summary>
    public static double Seconds(TimeProvider time) => (double)time.GetTimestamp() / time.TimestampFrequency;

    /// <summary>Records an event that this process saw or caused just now.</summary>
    public void Add(DemoEvent happened) => AddStamped(happened with { At = Seconds(time) });

    /// <summary>Records an event of another process, with the time that the other process gave it.</summary>
    public void AddStamped(DemoEvent happened)
    {
        TaskCompletionSource added;
        lock (_gate)
        {
            // The verdict is the last event, whatever the workers still report while the demo ends them.
            if (_events is [.., Verdict]) return;
            DemoEvent recorded = happened with { At = Math.Round(happened.At - _start, 3) };
            _events.Add(recorded);
            Recorded?.Invoke(recorded);
            (added, _added) = (_added, new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        added.SetResult();
    }

    /// <summary>Returns the first matching event at or behind the position, as soon as there is one.</summary>
    /// <exception cref="NotSeenException">The event did not come in time.</exception>
    public async Task<T> WaitAsync<T>(int from, Func<T, bool> isMeant, string what, TimeSpan within, CancellationToken cancellationToken)
        where T : DemoEvent
    {
        long began = time.GetTimestamp();
        while (true)
        {
            (T? found, Task added) = Find(from, isMeant);
            if (found is not null) return found;
            TimeSpan left = within - time.GetElapsedTime(began);
            try
            {
                await added.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, cancellationToken);
            }
            catch (TimeoutException)
            {
                throw new NotSeenException(what, within);
            }
        }
    }

    private (T? Found, Task Added) Find<T>(int from, Func<T, bool> isMeant)
        where T : DemoEvent
    {
        lock (_gate) return (_events.Skip(from).OfType<T>().FirstOrDefault(isMeant), _added.Task);
    }
}

/// <summary>An expected event did not come in time: the check of that name has failed.</summary>
internal sealed class NotSeenException(string what, TimeSpan within) : Exception($"not seen within {within.TotalSeconds:0} s")
{
    public string What => what;
}
