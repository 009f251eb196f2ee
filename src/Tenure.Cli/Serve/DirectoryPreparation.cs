using Microsoft.Extensions.Logging;
using Tenure.Cli.Backups;
using Tenure.Cli.Output;
using Tenure.Node;
using Tenure.Node.Disk;
using Tenure.Node.Members;
using Tenure.Node.Recovery;
using Tenure.Raft;

namespace Tenure.Cli.Serve;

/// <summary>
/// What happens to a data directory before its member starts, above all with <c>--force-new-cluster</c> (ADR 27).
/// </summary>
internal static class DirectoryPreparation
{
    /// <exception cref="CommandFailedException">The member must not start with this directory.</exception>
    public static void Run(ServeSettings settings, ILogger logger)
    {
        string path = settings.DataDirectory;
        if (!Directory.Exists(path) && !settings.ForcesNewCluster) return;
        if (Directory.Exists(Path.Combine(path, "member", "wal")) && !Directory.EnumerateFiles(path, "*.wal").Any())
            throw new UsageException(
                $"'{path}' contains the data of an etcd server, which this server cannot read; set --data-dir to another directory");
        if (DirectoryMarks.Has(path, DirectoryMarks.Restoring))
            throw new UsageException($"the restore into '{path}' has not finished; run the same tenure restore again");

        using DirectoryDisk disk = DirectoryDisk.Open(path);
        NewCluster.Finish(disk);
        if (settings.ForcesNewCluster)
        {
            Force(disk, settings, logger);
            // After a crash before this line, the member is alone, and the next start forces a new cluster again.
            DirectoryMarks.Set(disk, DirectoryMarks.Forced);
        }
        else
        {
            disk.Delete(DirectoryMarks.Forced);
        }
    }

    private static void Force(DirectoryDisk disk, ServeSettings settings, ILogger logger)
    {
        string path = settings.DataDirectory;
        if (StoppedMember.Read(disk) is not { } old || old is { IsEmpty: true, Damage: null })
        {
            Warning.Say($"--force-new-cluster has no effect, because '{path}' contains no data");
            return;
        }

        Member self = Self(settings, old);
        Member[] others = [.. old.Members.Members.Where(member => member.Id != self.Id)];
        // A member that is alone is forced again, because this may be an older copy of its directory.
        if (others.Length > 0 && DirectoryMarks.Has(path, DirectoryMarks.Forced))
        {
            logger.ForceIgnored(Path.Combine(path, DirectoryMarks.Forced));
            return;
        }

        SourceDirectory.WarnOfDoubts(old, path);
        ulong cluster = NewCluster.Force(disk, old, self, settings.Token, new NodeId((ulong)Random.Shared.NextInt64() | 1));
        logger.NewClusterForced(cluster, old.Store.Revision.Value, old.ClusterId, others.Length);
    }

    private static Member Self(ServeSettings settings, StoppedMember old)
    {
        IReadOnlyList<Member> members = old.Members.Members;
        string[] advertised = [.. settings.AdvertisePeerUrls.Select(url => $"{url}")];
        NodeId id = old.Id ?? members.FirstOrDefault(member => member.Name == settings.Name)?.Id
            ?? MemberIdentity.OfMember(settings.Token, advertised);
        Member? known = members.FirstOrDefault(member => member.Id == id);
        KnownMember.CheckName(settings, known, members);
        return new Member(id, settings.Name, settings.GivenPeerUrls is null && known is not null ? known.PeerUrls : advertised, []);
    }
}
