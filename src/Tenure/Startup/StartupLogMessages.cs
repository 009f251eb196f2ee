using Microsoft.Extensions.Logging;

namespace Tenure.Startup;

/// <summary>The log events of startup steps. Their ids, names and fields never change.</summary>
internal static partial class StartupLogMessages
{
    [LoggerMessage(560, LogLevel.Information, "Election '{Election}': '{Candidate}' runs the startup step '{Step}'")]
    public static partial void StepRunning(this ILogger logger, string election, string step, string candidate);

    [LoggerMessage(561, LogLevel.Information, "Election '{Election}': the startup step '{Step}' has succeeded after {Duration}")]
    public static partial void StepSucceeded(this ILogger logger, string election, string step, TimeSpan duration);

    [LoggerMessage(562, LogLevel.Information, "Election '{Election}': the startup step '{Step}' is already done for version {Version}")]
    public static partial void StepAlreadyDone(this ILogger logger, string election, string step, string? version);

    [LoggerMessage(563, LogLevel.Information,
        "Election '{Election}': waiting up to {Limit} for '{Leader}', which runs the startup step '{Step}'")]
    public static partial void StepAwaited(this ILogger logger, string election, string step, string leader, TimeSpan limit);

    [LoggerMessage(564, LogLevel.Warning,
        "Election '{Election}': this replica has lost its lease in the startup step '{Step}', which one replica now runs again")]
    public static partial void StepInterrupted(this ILogger logger, string election, string step);

    [LoggerMessage(565, LogLevel.Information,
        "Election '{Election}': the startup step '{Step}' does not run, because this process only generates OpenAPI documents")]
    public static partial void StepSkipped(this ILogger logger, string election, string step);

    [LoggerMessage(610, LogLevel.Warning,
        "Election '{Election}': cannot check whether another application or environment uses the same names: {Failure}")]
    public static partial void ApplicationUnchecked(this ILogger logger, string election, string failure);

    [LoggerMessage(611, LogLevel.Warning, "Election '{Election}': {Problem}")]
    public static partial void EnvironmentsShared(this ILogger logger, string election, string problem);

    [LoggerMessage(612, LogLevel.Information, "Election '{Election}': the records of {Former} now belong to {Environment}")]
    public static partial void EnvironmentChanged(this ILogger logger, string election, string former, string environment);
}
