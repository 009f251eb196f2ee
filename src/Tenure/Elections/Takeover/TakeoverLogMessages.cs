using System.Net;
using Microsoft.Extensions.Logging;

namespace Tenure.Takeover;

/// <summary>The log messages of the fast takeover.</summary>
internal static partial class TakeoverLogMessages
{
    [LoggerMessage(250, LogLevel.Warning,
        "Election '{Election}': evicted '{Leader}' with token {Token} as crashed: its connection closed, and {Endpoint} refuses a new one")]
    public static partial void LeaderEvicted(this ILogger logger, string election, string leader, long token, IPEndPoint endpoint);

    [LoggerMessage(251, LogLevel.Information,
        "Election '{Election}': ready for a fast takeover from '{Leader}' with token {Token} at {Endpoint}")]
    public static partial void BeaconReached(this ILogger logger, string election, string leader, long token, IPEndPoint endpoint);

    [LoggerMessage(252, LogLevel.Warning,
        "Election '{Election}': cannot reach the leader '{Leader}' at {Endpoints}, so a takeover from it waits for its lease")]
    public static partial void BeaconUnreachable(this ILogger logger, string election, string leader, BeaconAddress endpoints);

    [LoggerMessage(253, LogLevel.Warning, "Election '{Election}': no fast takeover, so a takeover waits for the lease: {Trouble}")]
    public static partial void FastTakeoverFailed(this ILogger logger, string election, string trouble);

    [LoggerMessage(254, LogLevel.Debug, "Election '{Election}': a request for the fast takeover failed: {Trouble}; trying again")]
    public static partial void FastTakeoverRetries(this ILogger logger, string election, string trouble);

    [LoggerMessage(570, LogLevel.Warning,
        "Election '{Election}': cannot join the list of replicas, so a takeover after an early crash waits for the lease: {Error}")]
    public static partial void PeerListFailed(this ILogger logger, string election, string error);

    [LoggerMessage(571, LogLevel.Warning,
        "Election '{Election}': cannot reach the replica '{Replica}' at {Endpoints}, so a takeover from it waits for its lease")]
    public static partial void PeerUnreachable(this ILogger logger, string election, string replica, BeaconAddress endpoints);
}
