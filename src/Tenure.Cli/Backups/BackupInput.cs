using Tenure.Node.Disk;
using Tenure.Node.Snapshots;

namespace Tenure.Cli.Backups;

/// <summary>Reads a backup from a file, a pipe or standard input.</summary>
internal static class BackupInput
{
    public static string NameOf(string file) => file == "-" ? "standard input" : $"'{file}'";

    /// <param name="command">The command that reads it, for advice.</param>
    /// <exception cref="CommandFailedException">It is no complete backup. The message says what it is.</exception>
    public static Task<Backup> ReadAsync(string file, string command, CancellationToken cancellationToken) =>
        // A read from a pipe cannot be cancelled, and may wait forever.
        Task.Run(() => Read(file, command), cancellationToken).WaitAsync(cancellationToken);

    private static Backup Read(string file, string command)
    {
        string name = NameOf(file);
        if (file == "-" && !Console.IsInputRedirected)
            throw Refusal(name, "it is a terminal; pipe the backup into this command, or name its file");
        try
        {
            if (file != "-" && Directory.Exists(file)) throw Refusal(name, FileKinds.OfDirectory(file));
            using Stream input = file == "-" ? Console.OpenStandardInput() : File.OpenRead(file);
            byte[] start = new byte[FileKinds.StartLength];
            int length = input.ReadAtLeast(start.AsSpan(0, SnapshotHeader.Size), SnapshotHeader.Size, throwOnEndOfStream: false);
            if (start.AsSpan().StartsWith(FileKinds.Backup))
                return BackupFile.Read(start.AsSpan(0, length), input, out string? fault) ?? throw Refusal(name, WithAdvice(fault!));

            length += input.ReadAtLeast(start.AsSpan(length), start.Length - length, throwOnEndOfStream: false);
            throw Refusal(name, FileKinds.OfFile(start.AsSpan(0, length), input.CanSeek ? file : null, command));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException($"cannot read {name}: {exception.Message}");
        }
    }

    private static string WithAdvice(string fault) => FileHeader.IsOtherVersion(fault)
        ? $"{fault}; use the version that wrote it, or another backup if this one is damaged"
        : $"{fault}; copy it again from its source, or use another backup";

    private static UsageException Refusal(string name, string reason) => new($"{name} cannot be restored: {reason}");
}
