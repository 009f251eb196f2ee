using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore;

/// <summary>The log messages of fenced services. Users filter by event id, so an id never changes.</summary>
internal static partial class LogMessages
{
    public static void Failed(this ILogger logger, FenceException exception)
    {
        if (exception is FenceRefusedException refused)
            new RewordedLog(logger, "highest is (null)", "highest is unknown").RequestRefused(
                refused.Presented.Scope,
                refused.Presented.Holder,
                refused.Presented.Number,
                refused.Highest?.Number,
                refused.Message);
        else logger.TokenUnchecked(exception);
    }

    [LoggerMessage(90, LogLevel.Information,
        "Election '{Election}': a request of '{Candidate}' did not raise the fence to token {Presented}, because the "
        + "caller is not authorized to write")]
    public static partial void FenceNotRaised(this ILogger logger, string election, string candidate, long presented);

    [LoggerMessage(400, LogLevel.Information,
        "Election '{Election}': refused a request of '{Candidate}' with token {Presented}; the fence's highest is {Highest}: {Refusal}")]
    private static partial void RequestRefused(
        this ILogger logger, string election, string candidate, long presented, long? highest, string refusal);

    [LoggerMessage(401, LogLevel.Error, "Refused a request, because the fence could not check its token")]
    private static partial void TokenUnchecked(this ILogger logger, Exception exception);
}
