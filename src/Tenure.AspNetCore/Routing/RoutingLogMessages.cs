using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore;

/// <summary>The log messages of forwarding. Users filter by event id, so an id never changes.</summary>
internal static partial class RoutingLogMessages
{
    [LoggerMessage(435, LogLevel.Warning, "Requests wait, because they cannot be forwarded to {Address}: {Reason}")]
    public static partial void LinkFailed(this ILogger logger, Uri address, string reason);

    [LoggerMessage(436, LogLevel.Information,
        "The server stops, although {Count} senders of forwarded requests have not confirmed that they are done")]
    public static partial void LinksLeftOpen(this ILogger logger, int count);
}
