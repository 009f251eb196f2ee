using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of elections on a record. Their ids, names and fields never change.</summary>
internal static partial class RecordElectionLogMessages
{
    [LoggerMessage(100, LogLevel.Warning, "Election '{Election}': the backend of '{Record}' can lose writes: {Reason}")]
    public static partial void StoreUnsafe(this ILogger logger, string election, string record, string reason);

    [LoggerMessage(101, LogLevel.Warning,
        "Election '{Election}': the backend has lost the write of token {Token} to '{Record}'. "
        + "This candidate waits for one lease duration, and continues above that token")]
    public static partial void RecordLost(this ILogger logger, string election, string record, long token);

    [LoggerMessage(103, LogLevel.Information,
        "Election '{Election}': '{Record}' does not exist. Because of WaitIfMissing, this candidate waits for one "
        + "lease duration, in case the backend has lost the record of a leader")]
    public static partial void RecordMissing(this ILogger logger, string election, string record);
}
