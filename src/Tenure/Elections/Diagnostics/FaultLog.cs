using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Logs a fault in a replica's environment, such as a wrong clock or a restored database. All such faults share two events, which
/// name the cause and the replica, so that <c>tenure explain</c> needs no rule for each. Their ids, names and fields never change.
/// </summary>
internal static partial class FaultLog
{
    /// <param name="context">The candidate that has found the fault.</param>
    /// <param name="cause">The <see cref="ElectionProblem.Kind"/>, if the health check reports the fault too.</param>
    /// <param name="details">What was found, and what to do.</param>
    /// <param name="level">Error if work has stopped or data is lost.</param>
    public static void LogFault(this ElectionContext context, string cause, string details, LogLevel level = LogLevel.Error) =>
        FaultFound(context.Log, level, context.Name, context.Options.CandidateId, cause, details);

    public static void LogFaultEnded(this ElectionContext context, string cause) =>
        FaultEnded(context.Log, context.Name, context.Options.CandidateId, cause);

    [LoggerMessage(EventId = 450, Message = "Election '{Election}': '{Candidate}' reports {Cause}: {Details}")]
    private static partial void FaultFound(ILogger logger, LogLevel level, string election, string candidate, string cause, string details);

    [LoggerMessage(451, LogLevel.Information, "Election '{Election}': '{Candidate}' no longer reports {Cause}")]
    private static partial void FaultEnded(ILogger logger, string election, string candidate, string cause);
}
