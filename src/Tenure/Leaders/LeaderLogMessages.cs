using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of leader work. Their ids, names and fields never change.</summary>
internal static partial class LeaderLogMessages
{
    [LoggerMessage(9, LogLevel.Error,
        "Election '{Election}': the leader's work threw an exception; resigning the leadership with token {Token}")]
    public static partial void WorkThrew(this ILogger logger, string election, long token, Exception exception);

    [LoggerMessage(10, LogLevel.Information,
        "Election '{Election}': the leader's work has finished; resigning the leadership with token {Token}")]
    public static partial void WorkEnded(this ILogger logger, string election, long token);

    [LoggerMessage(287, LogLevel.Warning,
        "Election '{Election}': the leader's work has returned, and has run again, as it will after each return. To run it once in a "
        + "leadership, end it with 'await Task.Delay(Timeout.Infinite, lost)', or use AddTenure's RunWhileLeader. To repeat it, use a job")]
    public static partial void WorkRepeats(this ILogger logger, string election);
}
