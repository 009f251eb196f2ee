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

    [LoggerMessage(437, LogLevel.Information, "Election '{Election}': other replicas send requests to this one at {Address}")]
    public static partial void AddressFound(this ILogger logger, string election, Uri address);

    [LoggerMessage(438, LogLevel.Warning,
        "Election '{Election}': the server listens only at {Address}, so replicas on other machines cannot send requests to this one. "
        + "Listen on another interface, or set the election's Address")]
    public static partial void AddressIsLocal(this ILogger logger, string election, Uri address);
}
