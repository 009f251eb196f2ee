using System.Globalization;
using System.Runtime.Versioning;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Run;

/// <summary>
/// A lock file on this machine, one for each election, which is locked while a command runs. The guard, the command and
/// everything that it starts inherit the file descriptor. So the kernel releases the lock exactly when the last of
/// these processes has ended, and no process has to take care of it.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class CommandLock(string path)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private int _descriptor;

    /// <summary>Completes when this process has the lock. Only the end of the process releases it.</summary>
    public Task TakeAsync()
    {
        ProvideFolder();
        _descriptor = Posix.OpenForChildren(path);
        if (Posix.Lock(_descriptor, path, waits: false)) return Task.CompletedTask;

        // This needs its own thread, because it waits as long as another process lives.
        return Task.Factory.StartNew(
            () => Posix.Lock(_descriptor, path, waits: true),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }

    public void ProvideFolder()
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!, OwnerOnly);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new UsageException(
                "cannot create the folder for this machine's locks; set XDG_STATE_HOME to a folder that you can write "
                + $"to: {exception.Message.TrimEnd('.')}");
        }
    }

    /// <summary>Describes the process with the lock, as far as this user may know it.</summary>
    public string Holder()
    {
        try
        {
            string file = new FileInfo($"/proc/self/fd/{_descriptor}").LinkTarget!;
            string? holder = Directory.EnumerateDirectories("/proc").FirstOrDefault(process => Holds(process, file));
            return holder is null ? "a process" : $"process {Path.GetFileName(holder)} ({File.ReadAllText($"{holder}/comm").Trim()})";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "a process";
        }
    }

    /// <summary>
    /// Whether a process holds the lock. Waiting processes have the file open, too, but the kernel lists a lock only
    /// for its holder.
    /// </summary>
    private static bool Holds(string process, string file)
    {
        if (!int.TryParse(Path.GetFileName(process), NumberStyles.None, CultureInfo.InvariantCulture, out _)) return false;
        try
        {
            return Directory.EnumerateFileSystemEntries($"{process}/fd").Any(descriptor =>
                new FileInfo(descriptor).LinkTarget == file
                && File.ReadAllText($"{process}/fdinfo/{Path.GetFileName(descriptor)}").Contains("FLOCK", StringComparison.Ordinal));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
