namespace Tenure;

/// <summary>
/// One resource for each key, such as the connections of all elections with equal options. A resource is disposed of
/// with its last handle, or with this object. So users that last as long as this object need not keep their handles.
/// </summary>
internal sealed class SharedResource<TKey, T> : IDisposable
    where TKey : notnull
    where T : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TKey, Entry> _entries = [];

    /// <param name="create">Runs under a lock, so it must not wait for the network.</param>
    public Handle Acquire(TKey key, Func<T> create)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out Entry? entry)) _entries.Add(key, entry = new Entry(create()));
            entry.Handles++;
            return new Handle(this, key, entry.Value);
        }
    }

    public void Dispose()
    {
        Entry[] entries;
        lock (_gate)
        {
            entries = [.. _entries.Values];
            _entries.Clear();
        }

        foreach (Entry entry in entries) entry.Value.Dispose();
    }

    private void Release(TKey key)
    {
        Entry? entry;
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out entry) || --entry.Handles > 0) return;
            _entries.Remove(key);
        }

        entry.Value.Dispose();
    }

    /// <summary>One user's reference to a resource. It may be disposed of more than once.</summary>
    internal sealed class Handle(SharedResource<TKey, T> owner, TKey key, T value) : IDisposable
    {
        private bool _isDisposed;

        public T Value => value;

        public void Dispose()
        {
            if (!Interlocked.Exchange(ref _isDisposed, true)) owner.Release(key);
        }
    }

    private sealed class Entry(T value)
    {
        public T Value => value;

        public long Handles { get; set; }
    }
}
