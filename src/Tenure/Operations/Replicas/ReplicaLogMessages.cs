using Microsoft.Extensions.Logging;

namespace Tenure.Replicas;

/// <summary>The log messages of the replicas' reports, and of taking one out.</summary>
internal static partial class ReplicaLogMessages
{
    [LoggerMessage(EventId = 600, Message = "Dashboard: cannot use the list of replicas of '{Name}', which affects no work: {Failure}")]
    public static partial void ReplicaNotReported(this ILogger logger, LogLevel level, string name, string failure);

    [LoggerMessage(620, LogLevel.Information, "This replica is taken out of all elections, jobs and groups by {Requester}")]
    public static partial void ReplicaTakenOut(this ILogger logger, string requester);

    [LoggerMessage(621, LogLevel.Information, "This replica is put back into its elections, jobs and groups by {Requester}")]
    public static partial void ReplicaPutBack(this ILogger logger, string requester);

    [LoggerMessage(622, LogLevel.Warning, "{Key} must be true or false, so its new value is ignored")]
    public static partial void SettingIgnored(this ILogger logger, string key);
}
