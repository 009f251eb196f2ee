using Tenure.Cli.Backups;
using Tenure.Node.Snapshots;

namespace Tenure.Cli.Restore;

/// <summary>Reads a backup from a file, a pipe or standard input.</summary>
internal static class BackupInput
{
    /// <exception cref="CommandFailedException">It is no complete backup. The message says what it is.</exception>
    public static Backup Read(string file)
    {
        string name = file == "-" ? "standard input" : $"'{file}'";
        if (file == "-" && !Console.IsInputRedirected)
            throw Refusal(name, "it is a terminal; pipe the backup into this command, or name its file");
        try
        {
            if (file != "-" && Directory.Exists(file)) throw Refusal(name, FileKinds.OfDirectory(file));
            using Stream input = file == "-" ? Console.OpenStandardInput() : File.OpenRead(file);
            byte[] start = new byte[FileKinds.StartLength];
            int length = input.ReadAtLeast(start.AsSpan(0, SnapshotHeader.Size), SnapshotHeader.Size, throwOnEndOfStream: false);
            if (start.AsSpan().StartsWith(FileKinds.Backup))
                return BackupFile.Read(start.AsSpan(0, length), input, out string? fault) ?? throw Refusal(name, fault!);

            length += input.ReadAtLeast(start.AsSpan(length), start.Length - length, throwOnEndOfStream: false);
            throw Refusal(name, FileKinds.OfFile(start.AsSpan(0, length), input.CanSeek ? file : null));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandFailedException($"cannot read {name}: {exception.Message}", ExitCode.WrongUsage);
        }
        catch (OutOfMemoryException)
        {
            throw Refusal(name, "its data does not fit into the memory limit of this process");
        }
    }

    private static CommandFailedException Refusal(string name, string reason) =>
        new($"{name} cannot be restored: {reason}", ExitCode.WrongUsage);
}
