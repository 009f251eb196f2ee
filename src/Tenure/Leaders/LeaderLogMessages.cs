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

    [LoggerMessage(283, LogLevel.Warning,
        "Election '{Election}': this host has no work, and does not lead, because it cannot use the record " + ReserveRecord.Key
        + ": {Trouble}. Permit that record, or call RunWhileLeader or ObserveOnly")]
    public static partial void CannotBeReserve(this ILogger logger, string election, string trouble);

    [LoggerMessage(284, LogLevel.Warning,
        "Election '{Election}': this host only serves endpoints, and may lead in place of one with work, because it cannot use the record "
        + ReserveRecord.Key + ": {Trouble}")]
    public static partial void LeadsUnasked(this ILogger logger, string election, string trouble);

    [LoggerMessage(285, LogLevel.Information,
        "Election '{Election}': this host has no work, so it hands over the leadership with token {Token} to another candidate")]
    public static partial void ReserveHandsOver(this ILogger logger, string election, long token);

    [LoggerMessage(614, LogLevel.Warning,
        "Election '{Election}': the service {Service} has returned under token {Token}, although it was not cancelled. If it works on in "
        + "callbacks, or is done, end it with: await Task.Delay(Timeout.Infinite, stoppingToken)")]
    public static partial void ServiceReturned(this ILogger logger, string election, string service, long token);

    [LoggerMessage(615, LogLevel.Information,
        "Election '{Election}': no work runs here any more, so this host hands over the leadership with token {Token}")]
    public static partial void FinishedLeaderHandsOver(this ILogger logger, string election, long token);

    [LoggerMessage(616, LogLevel.Error,
        "Election '{Election}': the leadership with token {Token} is over, so the host stops, as StopHostOnLoss asks")]
    public static partial void StopsHost(this ILogger logger, string election, long token);
}
