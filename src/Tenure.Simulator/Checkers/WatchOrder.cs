using Tenure.Simulator.Histories;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Checkers;

/// <summary>
/// Checks watches. Each watch must see every change of its keys exactly once, in the order in which the changes were
/// applied. It must not get a report of progress that it has not made, nor one that is older than a change it has seen.
/// </summary>
internal sealed class WatchOrder
{
    public const string Name = "watch-order";

    /// <summary>The changes of each revision in the order of their operations, from the first member that applied them.</summary>
    private readonly Dictionary<long, IReadOnlyList<KeyChange>> _changes = [];

    private readonly SortedDictionary<string, Watched> _watches = new(StringComparer.Ordinal);
    private long _lastRevision = 1;

    /// <summary>The changes of a revision are known. Later reports of the same revision are ignored.</summary>
    public void Applied(long revision, IReadOnlyList<KeyChange> changes)
    {
        _changes.TryAdd(revision, changes);
        _lastRevision = Math.Max(_lastRevision, revision);
    }

    /// <summary>A watch begins. It sees the changes of all keys with a prefix, from a revision on.</summary>
    public void Created(string watch, string prefix, long from) => _watches[watch] = new Watched(prefix, from);

    /// <summary>A watch got the changes of one or more revisions.</summary>
    public Violation? Sent(string watch, IReadOnlyList<KeyChange> changes)
    {
        Watched watched = _watches[watch];
        for (int i = 0; i < changes.Count;)
        {
            long revision = changes[i].Revision;
            if (revision < watched.Next) return new Violation(Name, $"watch {watch} got revision {revision} again, or too early");
            if (Missed(watched, revision) is { } missed)
                return new Violation(Name, $"watch {watch} got revision {revision} without {missed}");
            foreach (KeyChange expected in Of(watched, revision))
                if (i == changes.Count || changes[i++] != expected)
                    return new Violation(Name, $"watch {watch} did not get {expected} in its place");
            if (i < changes.Count && changes[i].Revision == revision)
                return new Violation(Name, $"watch {watch} got {changes[i]}, which never happened");
            (watched.LastChange, watched.Next) = (revision, revision + 1);
        }

        return null;
    }

    /// <summary>A watch was notified that it has seen everything up to a revision.</summary>
    public Violation? Progressed(string watch, long revision)
    {
        Watched watched = _watches[watch];
        if (Missed(watched, revision + 1) is { } missed)
            return new Violation(
                Name,
                $"watch {watch} was notified that it has seen everything up to revision {revision}, but not {missed}");
        if (revision < watched.LastChange)
            return new Violation(
                Name, $"watch {watch} was instructed to resume after revision {revision}, although it has seen {watched.LastChange}");
        watched.Next = Math.Max(watched.Next, revision + 1);
        return null;
    }

    /// <summary>
    /// A watch was cancelled because its next changes were forgotten. If the watch had already seen everything before
    /// that, it has missed nothing, and must not be cancelled.
    /// </summary>
    public Violation? Cancelled(string watch, long compactRevision)
    {
        _watches.Remove(watch, out Watched? watched);
        return watched is null || watched.Next < compactRevision
            ? null
            : new Violation(
                Name, $"watch {watch} was cancelled by a compaction at {compactRevision} although it had seen all before {watched.Next}");
    }

    /// <summary>The client has ended a watch, or its connection has broken.</summary>
    public void Ended(string watch) => _watches.Remove(watch);

    /// <summary>Checks that the remaining watches have seen everything up to a revision, which was long enough ago.</summary>
    public Violation? Finish(long revision)
    {
        foreach ((string watch, Watched watched) in _watches)
            if (Missed(watched, revision + 1) is { } missed) return new Violation(Name, $"watch {watch} never got {missed}");
        return null;
    }

    /// <summary>Returns the first change before a revision that a watch has not seen.</summary>
    private KeyChange? Missed(Watched watched, long below)
    {
        for (long revision = watched.Next; revision < below && revision <= _lastRevision; revision++)
            foreach (KeyChange change in Of(watched, revision)) return change;
        return null;
    }

    private IEnumerable<KeyChange> Of(Watched watched, long revision) =>
        _changes.TryGetValue(revision, out IReadOnlyList<KeyChange>? changes)
            ? changes.Where(change => change.Key.StartsWith(watched.Prefix, StringComparison.Ordinal))
            : [];

    private sealed class Watched(string prefix, long from)
    {
        public string Prefix => prefix;

        /// <summary>All changes before this revision were sent, or did not concern the watch.</summary>
        public long Next { get; set; } = from;

        /// <summary>The revision of the last change that was sent.</summary>
        public long LastChange { get; set; }
    }
}
