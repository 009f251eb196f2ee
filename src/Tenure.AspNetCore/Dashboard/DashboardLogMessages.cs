using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore;

/// <summary>The log events of the dashboard. Their ids, names and fields never change.</summary>
internal static partial class DashboardLogMessages
{
    [LoggerMessage(385, LogLevel.Information, "Dashboard: '{User}' requested {Action} for '{Name}'")]
    public static partial void DashboardAction(this ILogger logger, string user, string action, string name);

    [LoggerMessage(386, LogLevel.Warning,
        "Dashboard: '{User}' requested {Action} for '{Name}', which failed: {Failure}")]
    public static partial void DashboardActionFailed(
        this ILogger logger, string user, string action, string name, string failure);

    [LoggerMessage(601, LogLevel.Information,
        "Dashboard: '{User}' requested {Ticks} failed ticks of {Jobs} jobs again; {OmittedJobs} jobs have ticks that were left out")]
    public static partial void DashboardRerun(this ILogger logger, string user, long ticks, int jobs, int omittedJobs);
}
