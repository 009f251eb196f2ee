using System.Collections.Concurrent;
using Tenure.Node.Loop;
using Tenure.Store;

namespace Tenure.Node.Watches;

/// <summary>Registers watchers at the loop, and knows them outside it for metrics. Any thread may use it.</summary>
internal sealed class OpenWatchers(NodeLoop loop)
{
    /// <summary>A watcher that is more revisions behind is slow. etcd buffers so many responses before it says the same.</summary>
    private const int MaxLag = 128;

    private readonly ConcurrentDictionary<Registration, IWatcher> _open = [];

    public int Count => _open.Count;

    /// <inheritdoc cref="IClusterNode.Watch"/>
    public IDisposable Add(KeyRange range, IWatcher watcher, bool seesPast)
    {
        Registration registration = new(this, range);
        _open[registration] = watcher;
        loop.Post(new WatchAdded(range, watcher, seesPast));
        return registration;
    }

    /// <summary>Visits all watchers, so that delivering events need not count anything.</summary>
    public int CountSlow()
    {
        Revision recent = new(loop.Core.Root.Revision.Value - MaxLag);
        return _open.Count(each => each.Value.IsBehind(recent));
    }

    private void Remove(Registration registration, KeyRange range)
    {
        if (_open.TryRemove(registration, out IWatcher? watcher)) loop.Post(new WatchRemoved(range, watcher));
    }

    private sealed class Registration(OpenWatchers watchers, KeyRange range) : IDisposable
    {
        public void Dispose() => watchers.Remove(this, range);
    }
}
