using Microsoft.Extensions.Logging;

namespace Tenure.Repair;

/// <summary>The log events of comparisons and repairs. Their ids, names and fields never change.</summary>
internal static partial class RepairLogMessages
{
    [LoggerMessage(470, LogLevel.Warning,
        "Election '{Election}': its jobs could not be compared with their fences, which will be retried: {Reason}")]
    public static partial void ComparisonFailed(this ILogger logger, string election, string reason);

    [LoggerMessage(471, LogLevel.Information, "Election '{Election}': repaired {Cause}: {Action}")]
    public static partial void Repaired(this ILogger logger, string election, string cause, string action);
}
