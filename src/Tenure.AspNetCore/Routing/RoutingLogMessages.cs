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

    [LoggerMessage(439, LogLevel.Warning,
        "Election '{Election}': a request for '{Endpoint}' was aborted, because it had not ended {Limit} after its handover began. "
        + "New requests have waited meanwhile. Let a WebSocket or a stream end earlier, or give a slow request more time "
        + "with RequestDrainTimeout and the election's DrainTimeout")]
    public static partial void RequestAborted(this ILogger logger, string election, string endpoint, TimeSpan limit);

    [LoggerMessage(441, LogLevel.Warning,
        "Election '{Election}': forwarded requests lose their client's address, port and certificate, because the record '"
        + SenderDocument.Key + "' cannot be used: {Reason}")]
    public static partial void SenderRecordRefused(this ILogger logger, string election, string reason);

    [LoggerMessage(442, LogLevel.Warning,
        "Election '{Election}': endpoints see the connection of the process that has forwarded a request, and not the client's. "
        + "That happens with a gateway, and after event 441. If you check the client's address, let "
        + "UseForwardedHeaders trust that process")]
    public static partial void ClientHidden(this ILogger logger, string election);

    [LoggerMessage(443, LogLevel.Error,
        "Election '{Election}': a forwarded request gets 503, because it could gain the rights of another port. That happens "
        + "with a gateway, and after event 441. Set the election's Address to the port with the fewest rights")]
    public static partial void PortIsAmbiguous(this ILogger logger, string election);

    [LoggerMessage(444, LogLevel.Warning,
        "Election '{Election}': a request for '{Endpoint}' is forwarded with the path that middleware has given it, so its receiver "
        + "cannot check the client's path. Rewrite paths before UseRouting, route no error page, and use neither a path in the "
        + "Address nor ForwardPathBase = false")]
    public static partial void PathNotRestored(this ILogger logger, string election, string endpoint);

    [LoggerMessage(446, LogLevel.Error,
        "Election '{Election}': a request for '{Endpoint}' gets 503, because middleware has read its body before it was routed. "
        + "Move that middleware after UseRouting, or let it call EnableBuffering and rewind the body")]
    public static partial void BodyUsedUp(this ILogger logger, string election, string endpoint);
}
