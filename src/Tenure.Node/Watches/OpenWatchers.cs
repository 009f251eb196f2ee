using Tenure.Node.Loop;
using Tenure.Store;

namespace Tenure.Node.Watches;

/// <summary>Registers watchers at the loop, and knows them outside it for metrics. Any thread may use it.</summary>
internal sealed class OpenWatchers(NodeLoop loop)
{
    /// <summary>A watcher that is more revisions behind is slow. etcd buffers so many responses before it says the same.</summary>
    private const int MaxLag = 128;

    private readonly Lock _gate = new();
    private readonly HashSet<Registration> _open = [];

    public int Count
    {
        get
        {
            lock (_gate) return _open.Count;
        }
    }

    /// <inheritdoc cref="IClusterNode.Watch"/>
    public IDisposable Add(KeyRange range, IWatcher watcher, bool seesPast)
    {
        Registration registration = new(this, range, watcher);
        lock (_gate) _open.Add(registration);
        loop.Post(new WatchAdded(range, watcher, seesPast));
        return registration;
    }

    /// <summary>Visits all watchers, so that delivering events need not count anything.</summary>
    public int CountSlow()
    {
        Revision recent = new(loop.Core.Root.Revision.Value - MaxLag);
        Registration[] open;
        lock (_gate) open = [.. _open];
        return open.Count(each => each.Watcher.IsBehind(recent));
    }

    private void Remove(Registration registration, KeyRange range)
    {
        bool wasOpen;
        lock (_gate) wasOpen = _open.Remove(registration);
        if (wasOpen) loop.Post(new WatchRemoved(range, registration.Watcher));
    }

    private sealed class Registration(OpenWatchers watchers, KeyRange range, IWatcher watcher) : IDisposable
    {
        public IWatcher Watcher => watcher;

        public void Dispose() => watchers.Remove(this, range);
    }
}
