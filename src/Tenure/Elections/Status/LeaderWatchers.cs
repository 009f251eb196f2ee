using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>Passes each change of a state to all readers, in order. No reader can delay the election or another reader.</summary>
internal sealed class LeaderWatchers(Func<LeaderState> read, ElectionRuntime runtime)
{
    /// <summary>A reader that is further behind loses its oldest states, and never the present one.</summary>
    private const int Capacity = 1000;

    private readonly List<Mailbox<LeaderState>> _readers = [];
    private readonly Pulse _changed = new(runtime);
    private LeaderState _last = new(IsLeader: false, Leader: null);
    private bool _isClosed;

    /// <inheritdoc cref="Pulse.Next"/>
    public CancellationToken NextChange => _changed.Next;

    /// <summary>Call it whenever the state may have changed.</summary>
    public void Publish()
    {
        lock (_readers)
        {
            LeaderState state = read();
            if (state == _last) return;
            _last = state;
            foreach (Mailbox<LeaderState> reader in _readers) reader.Post(state);
        }

        _changed.Raise();
    }

    /// <summary>Ends all sequences after the states that they have queued.</summary>
    public void Close()
    {
        lock (_readers)
        {
            _isClosed = true;
            foreach (Mailbox<LeaderState> reader in _readers) reader.Post(null);
        }
    }

    public async IAsyncEnumerable<LeaderState> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Mailbox<LeaderState> queue = new(Capacity);
        Publish();
        lock (_readers)
        {
            queue.Post(_last);
            if (_isClosed) queue.Post(null);
            _readers.Add(queue);
        }

        try
        {
            while (await queue.ReceiveAsync(Timeout.InfiniteTimeSpan, runtime.Time, cancellationToken) is { } state) yield return state;
        }
        finally
        {
            lock (_readers) _readers.Remove(queue);
        }
    }
}
