namespace Tenure.Store;

/// <summary>
/// All versions of one key that are not compacted. Most keys have only one version, which is stored in the tree itself
/// and needs no other object.
/// </summary>
internal readonly struct KeyHistory(KeyValue latest, VersionLog? older)
{
    private readonly VersionLog? _older = older;

    /// <summary>The latest version. If the key is deleted, this is a tombstone.</summary>
    public KeyValue Latest { get; } = latest;

    public int Count => 1 + (_older?.Count ?? 0);

    /// <summary>The versions, oldest first.</summary>
    public KeyValue this[int index] => index == Count - 1 ? Latest : _older![index];

    /// <summary>
    /// Returns the version that a reader at <paramref name="revision"/> sees, or null if the key does not exist there.
    /// </summary>
    public KeyValue? At(Revision revision)
    {
        KeyValue? version = Latest.ModRevision <= revision ? Latest : OlderAt(revision);
        return version is { IsTombstone: false } ? version : null;
    }

    /// <summary>
    /// Returns the history with one more version. An earlier version of the same revision is removed, because no reader
    /// can see the middle of a transaction. The event log keeps it for watchers.
    /// </summary>
    public KeyHistory With(KeyValue next) =>
        next.ModRevision == Latest.ModRevision ? new(next, _older) : new(next, VersionLog.Append(_older, Latest));

    /// <inheritdoc cref="VersionLog.CountThrough"/>
    public int CountThrough(Revision revision) => Latest.ModRevision <= revision ? Count : _older?.CountThrough(revision) ?? 0;

    /// <summary>How many of the oldest versions are invisible to all readers at <paramref name="revision"/> or later.</summary>
    public int CountObsolete(Revision revision)
    {
        int covered = CountThrough(revision);
        return covered == 0 || this[covered - 1].IsTombstone ? covered : covered - 1;
    }

    /// <summary>Returns the history without its oldest versions. At least one version must remain.</summary>
    public KeyHistory WithoutFirst(int count)
    {
        Invariant.Holds(count < Count);
        return count == 0 ? this : new(Latest, _older!.WithoutFirst(count));
    }

    private KeyValue? OlderAt(Revision revision)
    {
        int covered = _older?.CountThrough(revision) ?? 0;
        return covered == 0 ? null : _older![covered - 1];
    }
}
