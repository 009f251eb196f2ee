using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>The log events of a job's names, configuration and history. Their ids, names and fields never change.</summary>
internal static partial class OperationLogMessages
{
    /// <summary>For either side of a conflict: the stored schedule differs from this one, or has a rival.</summary>
    public static void LogConflict(this ILogger logger, SchedulePlan own, ScheduleState stored) =>
        logger.SchedulesDiffer(own.Name ?? own.Election, ConflictText.Of(own, stored));

    [LoggerMessage(361, LogLevel.Information, "Job '{Election}' is disabled on this replica")]
    public static partial void JobDisabled(this ILogger logger, string election);

    [LoggerMessage(362, LogLevel.Information, "Job '{Election}' was renamed, and keeps the election '{FirstName}'")]
    public static partial void JobRenamed(this ILogger logger, string election, string firstName);

    [LoggerMessage(363, LogLevel.Warning, "Job '{Election}': tick {Tick} was not added to the history: {Reason}")]
    public static partial void HistoryNotWritten(this ILogger logger, string election, string tick, string reason);

    [LoggerMessage(580, LogLevel.Warning, "Job '{Election}': the output of tick {Tick} was not stored: {Reason}")]
    public static partial void OutputNotStored(this ILogger logger, string election, string tick, string reason);

    [LoggerMessage(360, LogLevel.Warning,
        "Job '{Election}': {Conflict}. This is normal while a change is deployed. Otherwise give each job its own name")]
    private static partial void SchedulesDiffer(this ILogger logger, string election, string conflict);

    [LoggerMessage(395, LogLevel.Warning, "A list leaves out {Count} jobs that cannot be read, such as '{Job}': {Error}")]
    public static partial void JobsNotListed(this ILogger logger, int count, string job, string error);

    [LoggerMessage(460, LogLevel.Warning, "Job '{Election}' was not removed, because a replica still has it")]
    public static partial void JobNotRemoved(this ILogger logger, string election);
}
