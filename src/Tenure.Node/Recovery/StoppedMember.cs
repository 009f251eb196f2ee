using Tenure.Node.Disk;
using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Recovery;

/// <summary>
/// What the directory of a member that does not run contains: its snapshot with the whole log applied. The commit index
/// on the disk lags behind, so entries after it may have been confirmed to clients. They are therefore all applied,
/// also those that no majority has stored. The clients of such entries got no response, and must allow for both
/// outcomes (ADR 27).
/// </summary>
/// <param name="Id">The member; null if no file names it any more.</param>
internal sealed record StoppedMember(ulong ClusterId, NodeId? Id, LogPosition Last, MemberTable Members, StoreRoot Store)
{
    /// <summary>Entries are applied as soon as they take this much memory.</summary>
    private const long MaxLogBytes = 8 << 20;

    private static readonly NodeSnapshot Nothing = new(LogPosition.Start, MemberTable.OfFirst([]).ToBytes(), StoreRoot.Empty);

    /// <summary>Whether the member has stored no entry yet, or has lost all of them.</summary>
    public bool IsEmpty => Last.Index == LogIndex.Zero;

    /// <summary>What is damaged or missing, as a sentence without its period; null if nothing is.</summary>
    public string? Damage { get; init; }

    /// <summary>What the damage costs, as a sentence without its period; null if all writes are here.</summary>
    public string? Loss { get; init; }

    /// <summary>
    /// Reads a directory without changing it. From a damaged one it reads the newest intact snapshot, and the log up to
    /// the first entry that neither has. Later entries could have other results without that one (ADR 58). Returns null if
    /// no member has ever used the directory.
    /// </summary>
    /// <exception cref="NodeStartException">The data has another version, or the log has no snapshot to
    /// continue.</exception>
    public static StoppedMember? Read(IDisk directory)
    {
        var disk = new ReadOnlyDisk(directory);
        if (NewCluster.PendingIn(disk) is var (pending, founder))
        {
            (ulong cluster, NodeSnapshot first) = ReadSnapshot(disk, pending);
            return Of(cluster, founder, new AppliedState(first));
        }

        string? damage = LogEndMark.MissingFiles(disk);
        if (damage is null && NewestSnapshot(disk) is null) return null;
        while (true)
        {
            try
            {
                StoppedMember member = ReadIntact(disk);
                if (member.IsEmpty && NewestSnapshot(disk) is null && Segments(directory).Any())
                    throw new NodeStartException(
                        $"{damage}, and the log cannot be used without it. Run 'tenure restore' with a backup and an empty directory. "
                        + "To begin without any keys and users, delete the files *.wal, and start with --force-new-cluster");
                damage ??= member.Damage;
                return damage is null ? member : member with { Damage = damage, Loss = member.LossIn(directory, disk) };
            }
            catch (NodeStartException exception) when (exception.Damage is { } found)
            {
                damage ??= found.Problem;
                CutOff(disk, found);
            }
        }
    }

    private static StoppedMember ReadIntact(ReadOnlyDisk disk)
    {
        (ulong cluster, LogReplay replay) = BeginReplay(disk);
        LogIdentity? marked = LogEndMark.IdentityIn(disk) is { } mark && (cluster == 0 || mark.ClusterId == cluster) ? mark : null;
        LogIdentity? identity = IdentityOfLog(disk) ?? marked;
        if (cluster == 0) cluster = identity?.ClusterId ?? 0;
        if (identity is { } known && known.ClusterId != cluster)
            throw new NodeStartException("the snapshot and the log belong to different clusters");
        if (!Segments(disk).Any()) return Of(cluster, identity?.Member, new AppliedState(replay.Snapshot));

        (RecoveredLog log, _, LogEnd end) = LogRecovery.Run(disk, identity ?? default, replay.Last, replay.Advance, infersSalts: true);
        var state = new AppliedState(replay.Snapshot);
        foreach (Entry entry in log.Entries) state.Apply(entry);
        return Of(cluster, identity?.Member, state) with
        {
            Damage = LogEndMark.LostWrites(disk, identity ?? default, end) ?? log.SkippedDamage,
        };
    }

    private static LogIdentity? IdentityOfLog(IDisk disk) =>
        Segments(disk).Select(name => SegmentHeader.Read(disk, name, out _)?.Identity).LastOrDefault(identity => identity is not null);

    /// <summary>Compares this member with what the directory shows to have existed.</summary>
    /// <param name="intact">The part of the directory that was used.</param>
    private string? LossIn(IDisk directory, IDisk intact)
    {
        string missing = $"writes after revision {Store.Revision} may be missing";
        if (EndOfLog(directory) is not { } end) return $"{missing}: the log is kept up to entry {Last.Index}, and its end is lost";

        LogIndex last = LogIndex.Larger(end.Next.Previous, directory.Files().Max(SnapshotHeader.IndexIn) ?? LogIndex.Zero);
        if (last > Last.Index)
            return $"{missing}: entry {Last.Index.Next} of the log is lost, and all entries from there to {last} are dropped";
        // Frames that were cut off may have replaced entries, without making the log longer.
        return EndOfLog(intact)?.NextFrame == end.NextFrame ? null : $"{missing}: the log is kept up to entry {Last.Index}";
    }

    /// <summary>Returns where the log ends, whatever is lost before that; null if the end itself is lost.</summary>
    private LogEnd? EndOfLog(IDisk directory)
    {
        if (!Segments(directory).Any()) return null;
        var identity = new LogIdentity(ClusterId, Id ?? NodeId.None);
        var everything = new LogPosition(Term.Zero, new LogIndex(long.MaxValue));
        try
        {
            LogEnd end = LogRecovery.Run(new ReadOnlyDisk(directory), identity, everything, infersSalts: true).End;
            return LogEndMark.LostWrites(directory, identity, end) is null ? end : null;
        }
        catch (NodeStartException)
        {
            return null;
        }
    }

    /// <summary>
    /// The cluster is zero if there is no snapshot. A log that begins with the first entry needs none.
    /// </summary>
    private static (ulong Cluster, LogReplay Replay) BeginReplay(IDisk disk)
    {
        (ulong cluster, NodeSnapshot snapshot) = NewestSnapshot(disk) is { } name ? ReadSnapshot(disk, name) : (0, Nothing);
        return (cluster, new LogReplay(snapshot, MaxLogBytes));
    }

    /// <summary>Hides a damaged snapshot, or the log from the damage on.</summary>
    private static void CutOff(ReadOnlyDisk disk, FileDamage damage)
    {
        if (SegmentHeader.NumberIn(damage.File) is { } segment)
            foreach (string later in disk.Files().Where(name => SegmentHeader.NumberIn(name) > segment)) disk.Delete(later);

        using IDiskFile file = disk.Open(damage.File);
        if (damage.Offset == 0) disk.Delete(damage.File);
        else file.Truncate(damage.Offset);
    }

    private static IEnumerable<string> Segments(IDisk disk) => disk.Files().Where(name => SegmentHeader.NumberIn(name) is not null);

    private static string? NewestSnapshot(IDisk disk) => disk.Files().LastOrDefault(name => SnapshotHeader.IndexIn(name) is not null);

    private static (ulong Cluster, NodeSnapshot Snapshot) ReadSnapshot(IDisk disk, string name)
    {
        using IDiskFile file = disk.Open(name);
        ulong cluster = SnapshotHeader.Read(file, name).ClusterId;
        return (cluster, SnapshotFile.Read(file, cluster, out string? fault) ?? throw SnapshotHeader.Unreadable(name, fault));
    }

    private static StoppedMember Of(ulong cluster, NodeId? id, AppliedState state) =>
        new(cluster, id, state.Last, state.Members, state.Root);
}
