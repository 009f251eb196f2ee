using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log messages about the tables behind a fence.</summary>
internal static partial class TableLogMessages
{
    [LoggerMessage(891, LogLevel.Warning,
        "Election '{Election}': the guards of {Tables} in the database '{Database}' cannot be verified, because this "
        + "user may not see their triggers. If a table was replaced, it is unguarded. Grant TRIGGER on these tables")]
    public static partial void GuardsNotVisible(this ILogger logger, string election, string tables, string database);

    [LoggerMessage(892, LogLevel.Information,
        "Election '{Election}': the database '{Database}' has the guards of {Context} again")]
    public static partial void GuardsRepaired(this ILogger logger, string election, string database, string context);

    [LoggerMessage(893, LogLevel.Debug, "Election '{Election}': a check of guards has failed, and will be repeated")]
    public static partial void GuardCheckFailed(this ILogger logger, Exception exception, string election);

    [LoggerMessage(894, LogLevel.Warning, "Election '{Election}': {Problem}")]
    public static partial void GuardSpoilsDumps(this ILogger logger, string election, string problem);

    [LoggerMessage(897, LogLevel.Warning, "Election '{Election}': in the database '{Database}', {Problem}")]
    public static partial void DatabaseCausesWaits(this ILogger logger, string election, string database, string problem);
}
