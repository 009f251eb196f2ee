using System.Net.Sockets;
using Tenure.Records;

namespace Tenure.Local;

/// <summary>
/// Creates the error messages about the directory. Each is one line that names the file or directory and the rule.
/// </summary>
internal static class LocalErrors
{
    /// <summary>
    /// Errors that a retry cannot heal, by their numbers on Linux, and also on macOS if they differ: not permitted,
    /// access denied, another device, no directory, invalid, read-only file system, name too long, no such function,
    /// too many links in a path, not supported. The last number means on Windows that the disk is write-protected.
    /// </summary>
    private static readonly int[] FinalErrors = [1, 13, 18, 20, 22, 30, 36, 63, 38, 78, 40, 62, 95, 45, 102, unchecked((int)0x80070013)];

    public static LeaderElectionException Damaged(string path, string problem) => new(
        $"'{path}' is not a valid claim of a candidate: {problem}. It was not changed, and nobody can lead here. "
        + "Restore it from a copy. Without a copy, "
        + "stop all candidates and replace it with a valid claim that has the same number or a higher one",
        isTransient: false);

    public static LeaderElectionException CannotBeMade(string directory, string path, Exception failure) => new(
        $"cannot create '{path}' in the elections' directory '{directory}'; use a directory whose file system allows it",
        isTransient: false,
        failure);

    public static UnfitStoreException NoSockets() => new(
        "the local backend needs Unix domain sockets, which this system does not have (Windows has them since Windows 10 "
        + "1803 and Server 2019); use another backend, such as postgres",
        inner: null);

    /// <summary>Whether the failure is about files or sockets.</summary>
    public static bool Is(Exception failure) => failure is IOException or UnauthorizedAccessException or SocketException;

    /// <summary>Runs file operations in the background, because they block, and describes their failure.</summary>
    public static async Task<T> RunAsync<T>(
        this ElectionFolder folder, ElectionRuntime runtime, Func<T> operations, CancellationToken cancellationToken = default)
    {
        try
        {
            return await runtime.RunBlocking(operations).WaitAsync(cancellationToken);
        }
        catch (Exception exception) when (Is(exception))
        {
            throw Of(folder.Directory, exception);
        }
    }

    public static LeaderElectionException Of(string directory, Exception failure)
    {
        string? file = FileIn(directory);
        bool isFinal = file is not null || IsFinal(failure);
        string problem = file is not null ? $" is not a directory: '{file}' is a file"
            : failure is UnauthorizedAccessException ? $" must be writable for this user: {failure.Message}"
            : isFinal ? $" cannot be used: {failure.Message}"
            : $": {failure.Message}";
        return new LeaderElectionException($"the elections' directory '{directory}'{problem}", isTransient: !isFinal, failure);
    }

    /// <summary>
    /// Whether a retry cannot help until somebody changes the directory, its permissions or its file system. All other
    /// errors can pass: a full disk or quota, too many open files, a device that does not respond, or a deleted
    /// directory that is created again.
    /// </summary>
    private static bool IsFinal(Exception failure) =>
        failure is UnauthorizedAccessException or PathTooLongException
        || FinalErrors.Contains(failure is SocketException refused ? refused.NativeErrorCode : failure.HResult);

    /// <summary>
    /// Refuses a directory that other machines may use too. Sockets do not work across machines, and there is no common
    /// clock.
    /// </summary>
    public static void ThrowIfElsewhere(string directory)
    {
        if (MachineDisk.SharedKind(directory) is { } kind) throw Elsewhere(directory, kind);
    }

    public static LeaderElectionException Elsewhere(string directory, string kind) => new(
        $"the elections' directory '{directory}' is on a file system ({kind}) that may not be a disk of this machine. "
        + "It must be on a local disk, because candidates "
        + "cannot detect the exit of a process on another machine. If no other machine uses it, set "
        + $"{nameof(LocalOptions.OnlyThisMachine)}, or --only-this-machine",
        isTransient: false);

    private static string? FileIn(string directory)
    {
        for (string? path = directory; path is not null; path = Path.GetDirectoryName(path))
        {
            if (File.Exists(path)) return path;
        }

        return null;
    }
}
