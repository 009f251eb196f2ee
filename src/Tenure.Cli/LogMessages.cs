using Microsoft.Extensions.Logging;
using Tenure.Raft;

namespace Tenure.Cli;

/// <summary>The log messages of the commands. Users filter by event id, so an id never changes.</summary>
internal static partial class LogMessages
{
    /// <summary>The arguments are left out, because they may contain secrets.</summary>
    [LoggerMessage(500, LogLevel.Debug, "Election '{Election}': running the command '{Command}' with token {Token}")]
    public static partial void CommandBegan(this ILogger logger, string election, string command, long token);

    /// <param name="exitCode">As a shell reports it: 128 and the signal's number if a signal ended the command.</param>
    [LoggerMessage(501, LogLevel.Debug,
        "Election '{Election}': the command '{Command}' of token {Token} has exited: exit code {ExitCode}, signal {Signal}")]
    public static partial void CommandEnded(this ILogger logger, string election, string command, long token, int exitCode, int? signal);

    [LoggerMessage(502, LogLevel.Debug,
        "Election '{Election}': terminated the command of token {Token}, because the lease was about to expire")]
    public static partial void LeaseExpiring(this ILogger logger, string election, long token);

    [LoggerMessage(510, LogLevel.Debug, "Member {Member} has the name '{Name}'")]
    public static partial void MemberNamed(this ILogger logger, NodeId member, string name);

    [LoggerMessage(511, LogLevel.Information, "This member received a stop signal.")]
    public static partial void ToldToStop(this ILogger logger);

    [LoggerMessage(520, LogLevel.Warning,
        "This member is now the only one of the new cluster {Cluster:x}, with the data of revision {Revision} of cluster "
            + "{OldCluster:x}. It has left {Others} other members behind. Remove --force-new-cluster before the next start.")]
    public static partial void NewClusterForced(this ILogger logger, ulong cluster, long revision, ulong oldCluster, int others);

    [LoggerMessage(521, LogLevel.Warning,
        "Ignored --force-new-cluster, because the previous start had it too, and the cluster has other members. "
            + "Remove the flag. If the majority is lost again, delete '{File}' and restart with the flag.")]
    public static partial void ForceIgnored(this ILogger logger, string file);

    [LoggerMessage(530, LogLevel.Warning,
        "Partition '{Scope}': the command of token {Token} has not exited within the drain timeout, and is killed")]
    public static partial void CommandKilled(this ILogger logger, string scope, long token);

    [LoggerMessage(531, LogLevel.Warning,
        "Group '{Election}': this member runs {Limit} commands, which is the limit; its other partitions wait, so add members")]
    public static partial void CommandLimitReached(this ILogger logger, string election, int limit);
}
