using Microsoft.Extensions.Logging;

namespace Tenure.Jobs;

/// <summary>The log events of scheduled jobs. Their ids, names and fields never change.</summary>
internal static partial class ScheduleLogMessages
{
    [LoggerMessage(170, LogLevel.Information, "Job '{Election}': this candidate runs '{Expression}' in {TimeZone}; next tick: {Next}")]
    public static partial void JobClaimed(this ILogger logger, string election, string expression, string timeZone, string next);

    [LoggerMessage(171, LogLevel.Information, "Job '{Election}': tick {Tick} starts, attempt {Attempt}, with token {Token}")]
    public static partial void RunStarted(this ILogger logger, string election, string tick, int attempt, long token);

    [LoggerMessage(172, LogLevel.Information, "Job '{Election}': tick {Tick} {Result} in {Duration}, attempt {Attempt}; next tick: {Next}")]
    public static partial void RunSucceeded(
        this ILogger logger, string election, string tick, string result, TimeSpan duration, int attempt, string next);

    [LoggerMessage(173, LogLevel.Error,
        "Job '{Election}': tick {Tick} {Result} in attempt {Attempt} with {Error}, and {Outlook}; it ran for {Duration}; "
        + "next tick: {Next}")]
    public static partial void RunFailed(
        this ILogger logger, string election, string tick, string result, int attempt, string error, string outlook, TimeSpan duration,
        string next, Exception? exception);

    [LoggerMessage(174, LogLevel.Warning,
        "Job '{Election}': tick {Tick} was {Result} in attempt {Attempt} by the end of the leadership, and {Outlook}; "
        + "it ran for {Duration}; next tick: {Next}")]
    public static partial void RunInterrupted(
        this ILogger logger, string election, string tick, string result, int attempt, string outlook, TimeSpan duration, string next);

    [LoggerMessage(175, LogLevel.Warning,
        "Job '{Election}': tick {Tick} was {Result} in attempt {Attempt}, because '{Runner}' reported no result, and {Outlook}")]
    public static partial void RunAbandoned(
        this ILogger logger, string election, string tick, string result, int attempt, string runner, string outlook);

    [LoggerMessage(176, LogLevel.Warning, "Job '{Election}': skipped {Count} missed ticks, beginning with {Tick}")]
    public static partial void TicksSkipped(this ILogger logger, string election, long count, string tick);

    [LoggerMessage(177, LogLevel.Warning, "Job '{Election}': a request for its record failed, and will be retried: {Reason}")]
    public static partial void ScheduleUnreachable(this ILogger logger, string election, string reason);

    [LoggerMessage(178, LogLevel.Information, "Job '{Election}': before it resigns, this candidate lets tick {Tick} run for up to {Limit}")]
    public static partial void RunDraining(this ILogger logger, string election, string tick, TimeSpan limit);

    [LoggerMessage(180, LogLevel.Information,
        "Election '{Election}': the transaction of tick {Tick} is skipped, because the database has committed the tick {LastTick}")]
    public static partial void TickAlreadyCommitted(this ILogger logger, string election, string tick, string lastTick);

    [LoggerMessage(327, LogLevel.Warning, "Job '{Election}': giving up the leadership, because {Reason}")]
    public static partial void ClockUnusable(this ILogger logger, string election, string reason);

    [LoggerMessage(320, LogLevel.Information,
        "Job '{Election}': skipped {Count} ticks from {Tick} to {LastTick}: {Reason}")]
    public static partial void TicksOmitted(
        this ILogger logger, string election, long count, string tick, string lastTick, string reason);

    [LoggerMessage(321, LogLevel.Warning,
        "Job '{Election}': had to skip {Count} ticks from {Tick} to {LastTick}: {Reason}")]
    public static partial void TicksDropped(
        this ILogger logger, string election, long count, string tick, string lastTick, string reason);

    [LoggerMessage(322, LogLevel.Warning, "Job '{Election}': tick {Tick} gets no further attempt, because {Reason}")]
    public static partial void RetryDropped(this ILogger logger, string election, string tick, string reason);

    [LoggerMessage(323, LogLevel.Error,
        "Job '{Election}': tick {Tick} ignores its cancellation and still runs; the job goes on in a new leadership. "
        + "Pass the cancellation token to each call of the work")]
    public static partial void RunHangs(this ILogger logger, string election, string tick);

    [LoggerMessage(324, LogLevel.Warning, "Job '{Election}': the backend has lost its record; the job {Outlook}")]
    public static partial void JobRecordLost(this ILogger logger, string election, string outlook);

    [LoggerMessage(472, LogLevel.Warning,
        "Job '{Election}': its record is from before an operator {Action} it, so this replica repeats that")]
    public static partial void PauseRestored(this ILogger logger, string election, string action);

    [LoggerMessage(325, LogLevel.Warning,
        "Job '{Election}': the new schedule leaves a period without a tick. To make up for it, run the skipped tick {Tick} again")]
    public static partial void PeriodDropped(this ILogger logger, string election, string tick);

    [LoggerMessage(326, LogLevel.Warning,
        "Job '{Election}': the new schedule repeats a period: its tick {Tick} is in the same one as the tick {LastTick}. {Outlook}")]
    public static partial void PeriodRepeated(this ILogger logger, string election, string tick, string lastTick, string outlook);
}
