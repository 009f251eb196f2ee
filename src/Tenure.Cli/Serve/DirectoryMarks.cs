using Tenure.Node.Disk;

namespace Tenure.Cli.Serve;

/// <summary>Empty files in a data directory, by which one command records for the next start what has happened.</summary>
internal static class DirectoryMarks
{
    /// <summary>A restore has begun. It renames the file to <see cref="Restored"/> when it is complete.</summary>
    public const string Restoring = "restoring";

    /// <summary>The directory was restored, and its member has not started yet.</summary>
    public const string Restored = "restored";

    /// <summary>The last start had <c>--force-new-cluster</c>.</summary>
    public const string Forced = "force-new-cluster";

    public static bool Has(string directory, string mark) => File.Exists(Path.Combine(directory, mark));

    public static void Set(IDisk disk, string mark)
    {
        if (!disk.Files().Contains(mark)) disk.Create(mark).Dispose();
        disk.SyncDirectory();
    }
}
