using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log messages about what a host cannot fence.</summary>
internal static partial class WorkServiceLogMessages
{
    /// <summary>A category of its own, so that an application that has read these warnings can filter them.</summary>
    public const string Category = "Tenure.Dependencies";

    [LoggerMessage(290, LogLevel.Warning, "Election '{Election}': {Problem}")]
    public static partial void TableNotGuarded(this ILogger logger, string election, string problem);

    [LoggerMessage(291, LogLevel.Warning, "Election '{Election}': {Problem}")]
    public static partial void WriteNotProtected(this ILogger logger, string election, string problem);

    [LoggerMessage(292, LogLevel.Warning,
        "Election '{Election}': {Method} has not retried its delegate, because {Reason}. A job repeats the tick in a "
        + "new scope if it has Attempts left. To retry at once, create all entities and further contexts inside the delegate")]
    public static partial void DelegateNotRetried(this ILogger logger, string election, string method, string reason);

    [LoggerMessage(298, LogLevel.Warning,
        "Election '{Election}': {Context} has no database outside the work, so its fence is checked and raised only where the work uses "
        + "it. If it needs a tenant, set SqlFenceOptions.PerTenant. The reason: {Reason}")]
    public static partial void FenceCheckDeferred(this ILogger logger, string election, string context, string reason);
}
