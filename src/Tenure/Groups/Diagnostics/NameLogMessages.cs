using Microsoft.Extensions.Logging;

namespace Tenure.Groups;

/// <summary>The log events of the second record of a group of names. Their ids, names and fields never change.</summary>
internal static partial class NameLogMessages
{
    [LoggerMessage(410, LogLevel.Warning, "Group '{Election}': names that run nowhere: {Count}, such as '{First}', because {Reason}")]
    public static partial void NamesMissing(this ILogger logger, string election, int count, string first, string reason);

    [LoggerMessage(411, LogLevel.Error,
        "Group '{Election}': '{Name}' is set aside until {Until:u}, because processes keep ending soon after its work starts. "
        + "To start it earlier, use the page, PartitionGroup.ReleaseAsync or `tenure partitions --release`")]
    public static partial void NameSetAside(this ILogger logger, string election, string name, DateTimeOffset until);

    [LoggerMessage(412, LogLevel.Warning,
        "Group '{Election}': the record 'group-names' cannot be used, so names are neither compared nor isolated: {Reason}")]
    public static partial void NamesRecordRefused(this ILogger logger, string election, string reason);

    [LoggerMessage(413, LogLevel.Warning,
        "Group '{Election}': the record 'group-names' is damaged, and is rebuilt; names that were set aside start again")]
    public static partial void NamesRecordDamaged(this ILogger logger, string election);

    [LoggerMessage(414, LogLevel.Warning,
        "Group '{Election}': the request for a refresh was not stored, so other members read their lists at their next interval: {Reason}")]
    public static partial void RefreshFailed(this ILogger logger, string election, string reason);

    [LoggerMessage(440, LogLevel.Warning,
        "Group '{Election}': this member cannot store the states of its names, so the dashboard and "
        + "`tenure partitions` lack them. Its work is not affected, and this will be retried: {Reason}")]
    public static partial void NameStatusRefused(this ILogger logger, string election, string reason);
}
