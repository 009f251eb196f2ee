using Microsoft.Extensions.Logging;
using Tenure.Raft;

namespace Tenure.Node.Integrity;

/// <summary>The log messages of the integrity checks. Each has a number that never changes its meaning.</summary>
internal static partial class IntegrityLog
{
    [LoggerMessage(1105, LogLevel.Warning,
        "The log of member {Member} went back: it has lost entries that it had acknowledged, up to {Index}. "
        + "It gets them again. Its data directory is an older copy, or its disk loses synced writes.")]
    public static partial void FollowerLogWentBack(ILogger logger, NodeId member, LogIndex index);

    [LoggerMessage(1106, LogLevel.Warning,
        "The log of this member went back: it has lost entries that it had acknowledged, up to {Index}. "
        + "It gets them again from the leader. Its data directory is an older copy, or its disk loses synced writes.")]
    public static partial void OwnLogWentBack(ILogger logger, LogIndex index);

    [LoggerMessage(1230, LogLevel.Debug, "Compared the data of this member with the others' at entry {Index}: {Result}.")]
    public static partial void HashChecked(ILogger logger, LogIndex index, HashResult result);

    [LoggerMessage(1231, LogLevel.Error, "The data of member {Member} differs from that of the majority at entry {Index}: {Hashes}.")]
    public static partial void MemberDiffers(ILogger logger, NodeId member, LogIndex index, string hashes);

    [LoggerMessage(1232, LogLevel.Error, "The data of the members differs at entry {Index}, and no majority has the same: {Hashes}.")]
    public static partial void MembersDiffer(ILogger logger, LogIndex index, string hashes);

    [LoggerMessage(1233, LogLevel.Error,
        "The data of this member differs from that of the majority at entry {Index}, so it serves no keys; {Advice}.")]
    public static partial void OwnDataDiffers(ILogger logger, LogIndex index, string advice);

    [LoggerMessage(1234, LogLevel.Warning, "Could not {Action}: {Failure}. The next comparison tries again.")]
    public static partial void ActionFailed(ILogger logger, string action, NodeFailure failure);
}
