using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events that all kinds of work and sources share. Their ids, names and fields never change.</summary>
internal static partial class WorkLogMessages
{
    [LoggerMessage(227, LogLevel.Error, "Election '{Election}': the disposal of a work, a source or one of their services threw")]
    public static partial void DisposalThrew(this ILogger logger, string election, Exception exception);

    [LoggerMessage(228, LogLevel.Warning,
        "Election '{Election}': a disposal was cancelled after its work had returned, so the work has failed. 'lost' is "
        + "cancelled before each disposal, so do not pass it to a write there. If the disposal only waits for a task, catch the exception")]
    public static partial void DisposalCancelled(this ILogger logger, string election, Exception exception);

    [LoggerMessage(229, LogLevel.Warning,
        "Election '{Election}': {Name} has ended, but its disposal or a callback of its token still runs after {Limit}")]
    public static partial void DisposalHangs(this ILogger logger, string election, string name, TimeSpan limit);

    [LoggerMessage(230, LogLevel.Error,
        "Election '{Election}': {Service} was not created within {Limit}, so the work of token {Token} is given up. "
        + "A constructor or a factory blocks: move what it waits for into the work")]
    public static partial void CreationHangs(this ILogger logger, string election, string service, TimeSpan limit, long token);

    [LoggerMessage(545, LogLevel.Information,
        "Election '{Election}': the lease of token {Token} has ended, but nobody has replaced it, so its work may finish its writes")]
    public static partial void LeaderFinishes(this ILogger logger, string election, long token);

    [LoggerMessage(546, LogLevel.Information, "Election '{Election}': after an outage, a former leader has {Limit} to finish its writes")]
    public static partial void FormerLeaderAwaited(this ILogger logger, string election, TimeSpan limit);

    [LoggerMessage(547, LogLevel.Warning,
        "Election '{Election}': {Session} has been idle in a transaction since before the takeover, and its locks block other "
        + "sessions. If it belongs to a paused replica, end it. Tenure does that by itself for a context or an injected DbConnection")]
    public static partial void LocksAbandoned(this ILogger logger, string election, string session);

    [LoggerMessage(581, LogLevel.Warning, "Election '{Election}': a work and its filter have both thrown, and this is the later exception")]
    public static partial void SecondException(this ILogger logger, string election, Exception exception);
}
