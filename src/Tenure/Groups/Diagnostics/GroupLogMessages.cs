using Microsoft.Extensions.Logging;

namespace Tenure.Groups;

/// <summary>The log events of groups. Their ids, names and fields never change.</summary>
internal static partial class GroupLogMessages
{
    [LoggerMessage(200, LogLevel.Information, "Group '{Election}': '{Candidate}' has joined on seat {Seat}; members: {Members}")]
    public static partial void GroupJoined(this ILogger logger, string election, string candidate, int seat, int members);

    [LoggerMessage(201, LogLevel.Information,
        "Group '{Election}': this member owns {Owned} of {Partitions} partitions in version {Version}; gained {Gained}, gave away {Given}")]
    public static partial void OwnershipChanged(
        this ILogger logger, string election, int owned, int partitions, long version, int gained, int given);

    [LoggerMessage(202, LogLevel.Information, "Group '{Election}': '{Candidate}' has left")]
    public static partial void GroupLeft(this ILogger logger, string election, string candidate);

    [LoggerMessage(203, LogLevel.Warning, "Group '{Election}': '{Candidate}' gives up seat {Seat} and all partitions, because {Reason}")]
    public static partial void MembershipLost(this ILogger logger, string election, string candidate, int seat, string reason);

    [LoggerMessage(204, LogLevel.Warning, "Group '{Election}': member '{Member}' has lost its lease, and was removed")]
    public static partial void MemberExpired(this ILogger logger, string election, string member);

    [LoggerMessage(205, LogLevel.Warning, "Group '{Election}': a request failed, and will be retried: {Reason}")]
    public static partial void GroupRequestFailed(this ILogger logger, string election, string reason);

    [LoggerMessage(206, LogLevel.Debug, "Partition '{Scope}': its work starts with token {Token}")]
    public static partial void PartitionStarted(this ILogger logger, string scope, long token);

    [LoggerMessage(207, LogLevel.Debug, "Partition '{Scope}': the work of token {Token} has ended ({Reason})")]
    public static partial void PartitionEnded(this ILogger logger, string scope, long token, LossReason? reason);

    [LoggerMessage(208, LogLevel.Error, "Partition '{Scope}': the work of token {Token} failed, and will restart after a pause")]
    public static partial void PartitionFailed(this ILogger logger, string scope, long token, Exception exception);

    [LoggerMessage(209, LogLevel.Warning, "Partition '{Scope}': a fence refused token {Token}: {Reason}")]
    public static partial void PartitionRefused(this ILogger logger, string scope, long token, string reason);

    [LoggerMessage(210, LogLevel.Warning,
        "Partition '{Scope}': the work of token {Token} was cancelled, but is still running; the partition is free after its deadline")]
    public static partial void PartitionOverdue(this ILogger logger, string scope, long token);

    [LoggerMessage(211, LogLevel.Error, "Partition '{Scope}': the work of token {Token} reported no progress for {Timeout}")]
    public static partial void PartitionStalled(this ILogger logger, string scope, long token, TimeSpan timeout);

    [LoggerMessage(212, LogLevel.Information,
        "Partition '{Scope}': the work of token {Token} returned before it was cancelled, and will restart after a pause; "
        + "further returns in this group are not logged")]
    public static partial void PartitionReturned(this ILogger logger, string scope, long token);

    [LoggerMessage(213, LogLevel.Error, "Group '{Election}': the fences of {Count} partitions could not be raised; this will be retried")]
    public static partial void GroupRaiseFailed(this ILogger logger, string election, int count, Exception exception);

    [LoggerMessage(214, LogLevel.Error, "Group '{Election}': the names could not be read; this will be retried, and the last list stays")]
    public static partial void NamesFailed(this ILogger logger, string election, Exception exception);

    [LoggerMessage(215, LogLevel.Error,
        "Group '{Election}': invalid names are ignored: {Count} in all, the first is {First}; "
        + "a name needs 1 to 128 characters, not all blank, and no control character")]
    public static partial void NamesIgnored(this ILogger logger, string election, int count, string first);

    [LoggerMessage(225, LogLevel.Information, "Group '{Election}': this member owns {Owned} of {Names} names")]
    public static partial void NamesOwned(this ILogger logger, string election, int owned, int names);

    [LoggerMessage(425, LogLevel.Warning,
        "Group '{Election}': the list has lost over half of its {Names} names; "
        + "they keep running until none has returned in {Count} reads, and added names start")]
    public static partial void NamesHeldBack(this ILogger logger, string election, int names, int count);

    [LoggerMessage(426, LogLevel.Warning,
        "Group '{Election}': the source of the names has not responded for {Duration}")]
    public static partial void NamesSlow(this ILogger logger, string election, TimeSpan duration);

    [LoggerMessage(427, LogLevel.Warning,
        "Group '{Election}': the list has duplicates, such as {First}; each name runs only once")]
    public static partial void NamesRepeated(this ILogger logger, string election, string first);

    [LoggerMessage(428, LogLevel.Warning, "Group '{Election}': {Reason}")]
    public static partial void GroupUnserved(this ILogger logger, string election, string reason);

    [LoggerMessage(429, LogLevel.Information,
        "Group '{Election}': '{Candidate}' is drained until it calls ResumeSelf, or an operator resumes it")]
    public static partial void JoinedDrained(this ILogger logger, string election, string candidate);

    [LoggerMessage(430, LogLevel.Warning, "Group '{Election}': this observer cannot report {Subject}: {Reason}")]
    public static partial void GroupPartlyObserved(this ILogger logger, string election, string subject, string reason);

    [LoggerMessage(431, LogLevel.Information, "Group '{Election}': '{Candidate}' was drained, and gives its work to the other members")]
    public static partial void MemberDrained(this ILogger logger, string election, string candidate);

    [LoggerMessage(432, LogLevel.Information, "Group '{Election}': '{Candidate}' was resumed, and can get work")]
    public static partial void MemberResumed(this ILogger logger, string election, string candidate);
}
