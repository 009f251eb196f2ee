using Microsoft.Extensions.Logging;

namespace Tenure.Replicas;

/// <summary>The log messages of the reports to the dashboard.</summary>
internal static partial class ReplicaLogMessages
{
    [LoggerMessage(EventId = 600, Message = "Dashboard: cannot use the list of replicas of '{Name}', which affects no work: {Failure}")]
    public static partial void ReplicaNotReported(this ILogger logger, LogLevel level, string name, string failure);
}
