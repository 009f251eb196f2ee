using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of leader work. Their ids, names and fields never change.</summary>
internal static partial class LeaderLogMessages
{
    [LoggerMessage(9, LogLevel.Error,
        "Election '{Election}': the leader's work threw an exception; resigning the leadership with token {Token}")]
    public static partial void WorkThrew(this ILogger logger, string election, long token, Exception exception);

    [LoggerMessage(10, LogLevel.Information,
        "Election '{Election}': the leader's work has finished, and only the next leader runs it again; the token {Token} still leads")]
    public static partial void WorkEnded(this ILogger logger, string election, long token);
}
