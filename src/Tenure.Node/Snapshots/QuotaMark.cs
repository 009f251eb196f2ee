using Tenure.Node.Disk;

namespace Tenure.Node.Snapshots;

/// <summary>
/// An empty file which says that the default quota applies to this member, because its data was within that quota when it
/// first ran. Directories of older versions do not have it, and those versions ignore it.
/// </summary>
internal static class QuotaMark
{
    public const string FileName = "default-quota";

    public static bool IsIn(IDisk disk) => disk.Files().Contains(FileName);

    /// <summary>Whether the directory is new or restored, and has no entry of its own yet.</summary>
    public static bool IsFirstRun(NodeStorage storage) => storage.Snapshot.Last.Index.Value <= 1 && storage.Recovered.Entries.Count == 0;

    /// <exception cref="IOException">The disk has failed.</exception>
    public static void Write(IDisk disk)
    {
        disk.Create(FileName).Dispose();
        disk.SyncDirectory();
    }
}
