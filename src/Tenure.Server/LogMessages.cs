using System.Net;
using Microsoft.Extensions.Logging;

namespace Tenure.Server;

/// <summary>All log messages of the server. Their ids never change.</summary>
internal static partial class LogMessages
{
    [LoggerMessage(2001, LogLevel.Error, "A call of {Path} failed unexpectedly.")]
    public static partial void CallFailed(this ILogger logger, Exception failure, string path);

    [LoggerMessage(2002, LogLevel.Information, "Serving clients at {Endpoints}.")]
    public static partial void Listening(this ILogger logger, string endpoints);

    [LoggerMessage(2003, LogLevel.Warning, "This member has {Size} bytes of data, and its quota is {Quota}. The cluster accepts no more keys until there is space and the alarm is ended.")]
    public static partial void QuotaReached(this ILogger logger, long size, long quota);

    [LoggerMessage(2004, LogLevel.Information, "Compacted the store at revision {Revision}.")]
    public static partial void Compacted(this ILogger logger, long revision);

    [LoggerMessage(2005, LogLevel.Warning, "Could not compact the store at revision {Revision}. The next attempt follows.")]
    public static partial void CompactionFailed(this ILogger logger, long revision, Exception failure);

    [LoggerMessage(2006, LogLevel.Warning, "Refused a TLS connection from {Remote}: {Reason}.")]
    public static partial void ClientRefused(this ILogger logger, EndPoint? remote, string reason);

    [LoggerMessage(2007, LogLevel.Warning, "Refused a connection from {Remote}, because {Most} are open. Look for a client that leaks connections, or raise --max-client-connections and ulimit -n.")]
    public static partial void TooManyConnections(this ILogger logger, EndPoint? remote, int most);

    [LoggerMessage(2008, LogLevel.Warning, "Closed the connection from {Remote}. Unread answers and unfinished requests took more than {Most} bytes, and this client was the slowest.")]
    public static partial void SlowClientDropped(this ILogger logger, EndPoint? remote, long most);

    [LoggerMessage(2009, LogLevel.Warning, "Closed the connection from {Remote}. Connections, open calls and watches took more than {Most} bytes, and this machine had most of them. Look for a client that leaks them, or give the member more memory.")]
    public static partial void GreedyClientDropped(this ILogger logger, EndPoint? remote, long most);
}
