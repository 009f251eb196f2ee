using Microsoft.Extensions.Logging;
using Tenure.Raft;

namespace Tenure.Node.Observation;

/// <summary>The log messages about missed deadlines and their consequences. Each has a number that never changes its meaning.</summary>
internal static partial class IncidentLog
{
    [LoggerMessage(1240, LogLevel.Error,
        "The disk of {Directory} does not complete its writes. This member acknowledges no entries until the disk responds.")]
    public static partial void DiskStalled(ILogger logger, string directory);

    [LoggerMessage(1241, LogLevel.Information, "The disk of {Directory} responds again.")]
    public static partial void DiskResumed(ILogger logger, string directory);

    [LoggerMessage(1242, LogLevel.Warning, "This member cannot make progress as the leader, so it hands over to member {Member}.")]
    public static partial void NoProgress(ILogger logger, NodeId member);

    [LoggerMessage(1243, LogLevel.Warning,
        "Dropped writes that member {Member} forwarded, because too many wait for the log. They time out for their clients.")]
    public static partial void ProposalsDropped(ILogger logger, NodeId member);

    [LoggerMessage(1244, LogLevel.Warning, "Gave up sending a snapshot to member {Member}, and will start again: {Reason}.")]
    public static partial void SnapshotAbandoned(ILogger logger, NodeId member, string reason);

    [LoggerMessage(1245, LogLevel.Warning, "The snapshot from member {Member} is damaged, so this member requests it again: {Reason}.")]
    public static partial void SnapshotRejected(ILogger logger, NodeId member, string reason);

    [LoggerMessage(1246, LogLevel.Error,
        "A snapshot in {Directory} is damaged: {Reason}. This member writes a new one from its memory. Check the disk.")]
    public static partial void SnapshotDamaged(ILogger logger, string directory, string reason);

    [LoggerMessage(1247, LogLevel.Warning,
        "Refused a change of the members, because member {Member} does not acknowledge entries. Repair it, or remove it first.")]
    public static partial void ChangeRefused(ILogger logger, NodeId member);

    [LoggerMessage(1248, LogLevel.Warning, "Could not {Action}: {Reason}")]
    public static partial void TaskFailed(ILogger logger, string action, string reason);

    [LoggerMessage(1249, LogLevel.Information, "This member starts again, because {Reason}.")]
    public static partial void Restarting(ILogger logger, string reason);

    [LoggerMessage(1250, LogLevel.Error,
        "The disk of {Directory} is full. Nothing is lost: free space or inodes, and this member starts again by itself.")]
    public static partial void DiskFull(ILogger logger, string directory);

    [LoggerMessage(1252, LogLevel.Error,
        "No majority stores this leader's entries, so no write succeeds and no lease expires. Check the disks of the other members.")]
    public static partial void NoCommit(ILogger logger);

    [LoggerMessage(1253, LogLevel.Warning,
        "Writes arrive faster than the cluster completes them, so they wait at this member. Renewals of leases do not wait. "
        + "Use fewer writers, or check the links, disks and CPUs of the members.")]
    public static partial void WritesSlowed(ILogger logger);

    [LoggerMessage(1254, LogLevel.Warning,
        "Refused writes with 'too many requests', because too many are waiting. They had no effect, so their clients can retry.")]
    public static partial void WritesRefused(ILogger logger);

    [LoggerMessage(1255, LogLevel.Warning,
        "This member is more than 2 s behind the cluster, so reads and writes through it are slow. "
        + "Unless it has just started, check its link, disk and CPU.")]
    public static partial void MemberLags(ILogger logger);
}
