using Microsoft.Extensions.Logging;

namespace Tenure.Groups;

/// <summary>The log events of a name that a group shares with a leader or a job. Their ids, names and fields never change.</summary>
internal static partial class KindLogMessages
{
    [LoggerMessage(260, LogLevel.Warning,
        "Group '{Election}': '{Leader}' runs this name as a leader or a job; this process joins after all such replicas have stopped")]
    public static partial void WaitsForLeader(this ILogger logger, string election, string leader);

    [LoggerMessage(261, LogLevel.Warning,
        "Election '{Election}': a group runs under this name; the work starts after all of its members have stopped; members: {Members}")]
    public static partial void WaitsForGroup(this ILogger logger, string election, int members);

    [LoggerMessage(262, LogLevel.Warning, "Election '{Election}': a group has started under this name, so the work of token {Token} stops")]
    public static partial void YieldsToGroup(this ILogger logger, string election, long token);

    [LoggerMessage(263, LogLevel.Warning,
        "Group '{Election}': cannot take part in the election of this name, so a leader or a job could run beside the group: {Reason}")]
    public static partial void ClaimRefused(this ILogger logger, string election, string reason);

    [LoggerMessage(264, LogLevel.Information,
        "Election '{Election}': cannot check for a group of this name, which matters only if there is one: {Reason}")]
    public static partial void GroupUnseen(this ILogger logger, string election, string reason);
}
