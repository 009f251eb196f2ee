using Tenure.Cli.Output;
using Tenure.Cli.Serve;
using Tenure.Node.Disk;
using Tenure.Node.Recovery;

namespace Tenure.Cli.Backups;

/// <summary>The data directory of a stopped member as the source of a backup.</summary>
internal static class SourceDirectory
{
    /// <summary>Whether a word on the command line is a path, and not an endpoint.</summary>
    public static bool IsNamedBy(string word) =>
        !word.Contains("://", StringComparison.Ordinal)
            && (Directory.Exists(word) || word.StartsWith('.') || word.TrimEnd('/').IndexOfAny(['/', '\\']) >= 0);

    /// <summary>Reads the directory without changing it, and warns if its data may be old or wrong.</summary>
    /// <param name="allowsLoss">Whether the intact part of a damaged directory is enough.</param>
    /// <exception cref="CommandFailedException">It holds no member, or one that runs or has no data.</exception>
    public static StoppedMember Read(string path, bool allowsLoss)
    {
        if (!Directory.Exists(path))
            throw Refusal(
                path, File.Exists(path) ? "it is a file; name the data directory that contains it" : "there is no such directory");
        try
        {
            using DirectoryDisk disk = DirectoryDisk.TryOpenToRead(path)
                ?? throw Refusal(path, "its member is running; stop it first, or name its client URL instead of the directory");
            if (disk.Files().Contains(DirectoryMarks.Restoring)) throw Refusal(path, "a restore into it was interrupted");
            StoppedMember member = StoppedMember.Read(disk) ?? throw Refusal(path, FileKinds.OfDirectory(path));
            // An empty or partial backup must not replace a good one unnoticed.
            if (member.IsEmpty)
                throw Refusal(path, $"{member.Damage ?? "its member has stored nothing yet"}; use the directory of another member");
            if (member.Loss is { } loss && !allowsLoss)
                throw Refusal(path, $"{member.Damage}, so {loss}; use the directory of another member, or save what is left "
                    + "with --allow-data-loss");
            WarnOfDoubts(member, path);
            return member;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Refusal(path, exception.Message);
        }
    }

    public static void WarnOfDoubts(StoppedMember member, string path)
    {
        if (member.Loss is { } loss)
            Warning.Say($"'{path}': {member.Damage}, so {loss}");
        else if (member.Damage is { } damage)
            Warning.Say($"'{path}': {damage}; all writes that this member had stored are kept, up to revision {member.Store.Revision}");
        // Without its snapshot, a member does not know the first members.
        if (member is { Loss: null, Id: { } id, Members.Members.Count: > 0 } && !member.Members.Configuration.Contains(id))
            Warning.Say($"the member of '{path}' was removed or had not caught up yet, so writes may be missing");
        if (member.Store.Alarms.HasCorrupt)
            Warning.Say($"the cluster of '{path}' had the alarm CORRUPT, so the data of this member may be wrong");
    }

    private static UsageException Refusal(string path, string reason) => new($"cannot save '{path}': {reason}");
}
