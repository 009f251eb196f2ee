using Tenure.Store;

namespace Tenure.Node.Watches;

/// <summary>The watchers of this member, and how far each of them was woken.</summary>
internal sealed class Watchers(Revision wokenThrough)
{
    /// <summary>Finding the watchers of so many changes takes about 10 ms.</summary>
    public const int MaxChangesExamined = 32_768;

    /// <summary>Each filter has its own index, so a change costs nothing for the watchers that do not want its kind.</summary>
    private readonly Dictionary<ChangeKinds, WatchIndex<IWatcher>> _indexes =
        Enum.GetValues<ChangeKinds>().ToDictionary(kinds => kinds, _ => new WatchIndex<IWatcher>());

    private readonly List<IWatcher> _concerned = [];

    /// <summary>Watchers that will be added later. If one is removed before that, it is not added.</summary>
    private readonly HashSet<IWatcher> _expected = [];

    private long _wokenThrough = wokenThrough.Value;

    /// <summary>
    /// Every watcher that must see a change up to this revision has been woken. Every thread may read this value.
    /// </summary>
    public Revision WokenThrough => new(Volatile.Read(ref _wokenThrough));

    public void Add(KeyRange range, IWatcher watcher, StoreRoot root)
    {
        _indexes[watcher.Kinds].Add(range, watcher);
        // There may have been a change between the watcher's last read and now.
        watcher.Wake(new WakeUp(Revision.First, root));
    }

    /// <summary>Announces a watcher. <see cref="AddExpected"/> adds it later, unless it is removed before.</summary>
    public void Expect(IWatcher watcher) => _expected.Add(watcher);

    public void AddExpected(KeyRange range, IWatcher watcher, StoreRoot root)
    {
        if (_expected.Remove(watcher)) Add(range, watcher, root);
    }

    public void Remove(KeyRange range, IWatcher watcher)
    {
        if (!_expected.Remove(watcher)) _indexes[watcher.Kinds].Remove(range, watcher);
    }

    /// <summary>
    /// Wakes all watchers of keys that have changed since the last call. If the root has forgotten some of the changes, or if
    /// they far outnumber the watchers, all watchers are woken, and look for themselves outside the loop.
    /// </summary>
    public void Wake(StoreRoot root)
    {
        if (WokenThrough == root.Revision) return;
        var wakeUp = new WakeUp(WokenThrough.Next, root);
        foreach ((ChangeKinds kinds, WatchIndex<IWatcher> index) in _indexes)
        {
            if (wakeUp.IsGap || root.HasMoreChanges(wakeUp.Since, MaxChangesExamined + index.Count)) index.CollectAll(_concerned);
            else if (index.Count > 0) index.Collect(root.AllChanges(wakeUp.Since), _concerned, kinds);
        }

        foreach (IWatcher watcher in _concerned) watcher.Wake(wakeUp);
        _concerned.Clear();
        Volatile.Write(ref _wokenThrough, root.Revision.Value);
    }
}
