using Tenure.Cli.Processes;
using Tenure.Cli.Serve;
using Tenure.Node.Disk;
using Tenure.Node.Recovery;
using Tenure.Store;

namespace Tenure.Cli.Restore;

/// <summary>
/// The directory that a restore fills. It may be a mount point, so it is filled in place, and a marker file keeps a
/// member from starting with half of it.
/// </summary>
internal static class RestoreDirectory
{
    /// <exception cref="CommandFailedException">The directory contains something that a restore has not
    /// left.</exception>
    public static void MustBeEmpty(string path)
    {
        if (File.Exists(path))
            throw Refusal(
                path,
                new FileInfo(path).LinkTarget is null ? "is a file" : "is a link that leads to no directory",
                "name a directory");
        if (!Directory.Exists(path)) return;
        string[] names = [.. Directory.EnumerateFileSystemEntries(path).Select(entry => Path.GetFileName(entry))
            .Order(StringComparer.Ordinal)];
        bool wasInterrupted = names.Contains(DirectoryMarks.Restoring);
        if (names.FirstOrDefault(
            name => name is not ("lost+found" or DirectoryDisk.LockName) && !(wasInterrupted && IsWritten(name))) is { } found)
        {
            string content = NewCluster.IsData(found) ? "the data of a member" : $"'{found}'";
            throw Refusal(
                path,
                $"exists and contains {content}, and nothing is overwritten",
                "name a new or empty directory, or move the content away");
        }
    }

    /// <summary>
    /// Creates the directory if necessary, and writes the member. After a failure it is as it was before.
    /// </summary>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public static StoreRoot Fill(string path, Func<IDisk, StoreRoot> write)
    {
        bool existed = Directory.Exists(path);
        try
        {
            using DirectoryDisk disk = DirectoryDisk.Open(path);
            // Somebody may have used the directory while the backup was read.
            MustBeEmpty(path);
            return Fill(disk, path, write);
        }
        catch (Exception exception) when (exception is OutOfMemoryException || NamedDirectory.IsAboutThePath(exception))
        {
            File.Delete(Path.Combine(path, DirectoryDisk.LockName));
            if (!existed) Directory.Delete(path);
            throw;
        }
    }

    private static StoreRoot Fill(DirectoryDisk disk, string path, Func<IDisk, StoreRoot> write)
    {
        try
        {
            DirectoryMarks.Set(disk, DirectoryMarks.Restoring);
            GiveToOwner(disk, path);
            DeleteData(disk);
            StoreRoot store = write(disk);
            GiveToOwner(disk, path);
            disk.Rename(DirectoryMarks.Restoring, DirectoryMarks.Restored);
            disk.SyncDirectory();
            return store;
        }
        catch (Exception exception) when (exception is OutOfMemoryException || NamedDirectory.IsAboutThePath(exception))
        {
            DeleteData(disk);
            disk.Delete(DirectoryMarks.Restoring);
            disk.Delete(DirectoryMarks.Restored);
            throw;
        }
    }

    /// <summary>
    /// The files are private, so a member that runs as the directory's owner could not read those of root.
    /// </summary>
    private static void GiveToOwner(DirectoryDisk disk, string path)
    {
        if (!Environment.IsPrivilegedProcess || FileStatus.Of(path) is not { BelongsToRoot: false } directory) return;
        foreach (string name in disk.Files().Append(DirectoryDisk.LockName)) directory.CopyOwnerTo(Path.Combine(path, name));
    }

    private static void DeleteData(DirectoryDisk disk)
    {
        foreach (string name in disk.Files().Where(NewCluster.IsData)) disk.Delete(name);
    }

    private static bool IsWritten(string name) => name == DirectoryMarks.Restoring || NewCluster.IsData(name);

    private static UsageException Refusal(string path, string problem, string advice) => new($"--data-dir '{path}' {problem}: {advice}");
}
