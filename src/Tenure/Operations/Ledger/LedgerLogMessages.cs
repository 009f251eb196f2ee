using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of the ledger. Their ids, names and fields never change.</summary>
internal static partial class LedgerLogMessages
{
    [LoggerMessage(30, LogLevel.Information, "The ledger is closed, because the process is exiting")]
    public static partial void LedgerClosed(this ILogger logger);

    [LoggerMessage(31, LogLevel.Warning, "The ledger has lost {Lines} lines here, because the disk was too slow")]
    public static partial void LedgerLinesLost(this ILogger logger, long lines);

    [LoggerMessage(32, LogLevel.Information, "This process has received SIGTERM")]
    public static partial void AskedToEnd(this ILogger logger);
}
