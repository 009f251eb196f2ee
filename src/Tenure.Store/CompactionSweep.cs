namespace Tenure.Store;

/// <summary>
/// Frees the memory of versions that a compaction has made invisible. Readers see a compaction at once, because they
/// compare their revision with it. The sweep handles a few events with each command, so no command ever waits for a
/// long sweep. It visits only keys that have changed between the last compaction and this one, and never the whole
/// store. A visit costs one search. If the key has obsolete versions, it also costs a copy of the remaining ones.
/// </summary>
internal sealed class CompactionSweep(StoreState state)
{
    /// <summary>Visits per command. A command usually writes one event, so the sweep is faster than the writers.</summary>
    private const int StepsPerCommand = 4;

    /// <summary>
    /// Visits during the compaction itself, which take about a millisecond. So a small sweep is finished at once.
    /// </summary>
    private const int StepsAtOnce = 256;

    /// <summary>A visit that drops or copies so many versions of one key counts as one step more.</summary>
    private const int VersionsPerStep = 32;

    /// <summary>
    /// How many of the log's first events were visited. They may stay in memory for a while, because removing them is
    /// only efficient for a whole chunk.
    /// </summary>
    private int _visited;
    private bool _pending;

    /// <summary>Whether there may be versions that nobody can see any more.</summary>
    public bool IsPending => _pending;

    public void Start()
    {
        _visited = 0;
        _pending = true;
        Advance(StepsAtOnce);
    }

    public void Advance() => Advance(StepsPerCommand);

    public void Advance(int steps)
    {
        if (!_pending) return;
        while (steps > 0 && _pending) steps -= 1 + (Visit() / VersionsPerStep);
        if (!_pending || _visited >= EventLog.ChunkLength) DropVisited();
    }

    /// <summary>
    /// Visits the next key. The events of the compact revision itself stay, because a watch may begin there, but their
    /// keys are visited, too. Returns how many versions it has dropped or copied.
    /// </summary>
    private int Visit()
    {
        _pending = _visited < state.Events.Count && state.Events[_visited].ModRevision <= state.CompactRevision;
        return _pending ? Trim(state.Events[_visited++].Key) : 0;
    }

    private int Trim(Bytes key)
    {
        if (!state.Keys.Current.TryFind(key, out KeyHistory history)) return 0;
        int obsolete = history.CountObsolete(state.CompactRevision);
        if (obsolete == 0) return 0;
        long freed = StoreSize.OfFirst(history, obsolete);
        state.KeysSize -= freed;
        state.FreedSize += freed;
        if (obsolete == history.Count) state.Keys.Remove(key);
        else state.Keys.Slot(key, out _) = history.WithoutFirst(obsolete);
        return history.Count;
    }

    private void DropVisited()
    {
        int dropped = Math.Min(_visited, state.Events.FirstFrom(state.CompactRevision));
        if (dropped == 0) return;
        EventLog rest = state.Events.WithoutFirst(dropped);
        state.FreedSize += state.Events.HiddenSize - rest.HiddenSize;
        state.Events = rest;
        _visited -= dropped;
    }
}
