using Tenure.Store;

namespace Tenure.Server.Connections;

/// <summary>
/// Estimates the memory that a call's root keeps beside the newest one. A root keeps its own versions. It also keeps those
/// that are appended to the arrays that it shares with its successors, until compactions have replaced these arrays. What
/// is written and compacted after that costs nothing.
/// </summary>
/// <param name="keepsLaterRoots">Whether the call may keep any later root too. Then all that is compacted counts.</param>
internal sealed class OldRoot(StoreRoot root, bool keepsLaterRoots)
{
    /// <summary>What a revision copies of the index. An old root keeps the originals.</summary>
    private const int IndexBytesPerRevision = 1024;

    private readonly Revision _revision = root.Revision;
    private readonly long _freedSize = root.FreedSize;

    /// <summary>
    /// The newest revision when a compaction first passed this root. From then on, the root shares only the chunk of
    /// events with this revision, until a compaction passes that too.
    /// </summary>
    private Revision? _lastShared;

    /// <summary>The size of all versions ever written, when the sharing ended.</summary>
    private long? _writtenSize;

    public long Size { get; } = root.Size;

    /// <summary>Returns what the roots keep together, at most. Call it regularly, so that it notices compactions early.</summary>
    /// <param name="roots">At least one; the oldest comes first.</param>
    public static long KeptBy(IReadOnlyList<OldRoot> roots, StoreRoot now)
    {
        long index = 0;
        long versions = 0;
        long counted = 0;
        for (int i = 0; i < roots.Count; i++)
        {
            OldRoot old = roots[i];
            Revision later = i + 1 < roots.Count ? roots[i + 1]._revision : now.Revision;
            // The index is less than an eighth of the store.
            index += Math.Min(later.Value - old._revision.Value, old.Size / 8 / IndexBytesPerRevision) * IndexBytesPerRevision;

            // A root adds nothing that was freed before it began, that an older root keeps, or that the store still has.
            long written = old.WrittenWhileShared(now);
            versions += Math.Max(0, Math.Min(written - Math.Max(old._freedSize, counted), now.FreedSize - old._freedSize));
            counted = written;
        }

        return index + Math.Min(versions, now.FreedSize - roots[0]._freedSize);
    }

    private long WrittenWhileShared(StoreRoot now)
    {
        long written = now.Size + now.FreedSize;
        if (keepsLaterRoots) return written;
        if (now.CompactRevision > _revision) _lastShared ??= now.Revision;
        if (_lastShared is { } last && now.CompactRevision >= last) _writtenSize ??= written;
        return _writtenSize ?? written;
    }
}
