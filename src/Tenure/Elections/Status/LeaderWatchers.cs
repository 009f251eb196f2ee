using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Tenure;

/// <summary>Passes each change of a state to all readers, in order. No reader can delay the election or another reader.</summary>
internal sealed class LeaderWatchers(Func<LeaderState> read, ElectionRuntime runtime)
{
    /// <summary>A reader that is further behind loses its oldest states, and never the present one.</summary>
    private static readonly BoundedChannelOptions Queue = new(1000) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true };

    private readonly List<ChannelWriter<LeaderState>> _readers = [];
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
            foreach (ChannelWriter<LeaderState> reader in _readers) reader.TryWrite(state);
        }

        _changed.Raise();
    }

    /// <summary>Ends all sequences after the states that they have queued.</summary>
    public void Close()
    {
        lock (_readers)
        {
            _isClosed = true;
            foreach (ChannelWriter<LeaderState> reader in _readers) reader.TryComplete();
        }
    }

    public async IAsyncEnumerable<LeaderState> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var queue = Channel.CreateBounded<LeaderState>(Queue);
        Publish();
        lock (_readers)
        {
            queue.Writer.TryWrite(_last);
            if (_isClosed) queue.Writer.Complete();
            _readers.Add(queue.Writer);
        }

        try
        {
            await foreach (LeaderState state in queue.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false)) yield return state;
        }
        finally
        {
            lock (_readers) _readers.Remove(queue.Writer);
        }
    }
}
