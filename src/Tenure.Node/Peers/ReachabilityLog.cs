using Microsoft.Extensions.Logging;
using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>Logs at a limited rate that one member cannot be reached, and when it can be reached again.</summary>
/// <param name="name">Returns the member's name, which may become known later.</param>
internal sealed class ReachabilityLog(NodeId member, Func<string> name, TimeProvider time, ILogger logger)
{
    /// <summary>Shorter outages are normal: members start one after another, and restart.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);

    /// <summary>The time between two warnings about a URL, if the reason has changed or the outage is a new one.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (long Time, string Reason)> _warnings = [];
    private long? _outageStart = time.GetTimestamp();
    private long? _silenceLogged;
    private bool _hasWarned;

    /// <summary>Whether the present outage has lasted long enough for a warning about a failed attempt.</summary>
    public bool IsUnreachable
    {
        get
        {
            lock (_gate) return _outageStart is { } start && _warnings.Values.Any(warning => warning.Time >= start);
        }
    }

    /// <summary>An attempt to connect has failed.</summary>
    /// <param name="reason">The error, with the addresses that were tried.</param>
    public void Failed(string url, string reason)
    {
        lock (_gate)
        {
            long start = _outageStart ??= time.GetTimestamp();
            TimeSpan outage = time.GetElapsedTime(start);
            if (outage < GracePeriod) return;
            if (_warnings.TryGetValue(url, out (long Time, string Reason) last)
                && time.GetElapsedTime(last.Time) < (last.Reason == reason && last.Time >= start ? RepeatInterval : MinInterval))
                return;
            (_warnings[url], _hasWarned) = ((time.GetTimestamp(), reason), true);
            LogMessages.PeerUnreachable(logger, member, name(), url, (long)outage.TotalSeconds, reason);
        }
    }

    /// <summary>An open connection has fallen silent.</summary>
    public void Silent(OutgoingConnection connection, TimeSpan silence)
    {
        lock (_gate)
        {
            _outageStart ??= time.GetTimestamp();
            if (_silenceLogged is { } last && time.GetElapsedTime(last) < MinInterval) return;
            (_silenceLogged, _hasWarned) = (time.GetTimestamp(), true);
            LogMessages.PeerSilent(logger, member, name(), connection.Peer.Url, connection.Remote, (long)silence.TotalMilliseconds);
        }
    }

    public void LargePacketsDropped(OutgoingConnection connection) =>
        LogMessages.LargePacketsDropped(logger, member, name(), connection.Peer.Url, connection.Remote);

    public void LargePacketsPass() => LogMessages.LargePacketsPass(logger, member, name());

    /// <summary>The member has responded.</summary>
    public void Reached(OutgoingConnection connection)
    {
        lock (_gate)
        {
            if (_hasWarned) LogMessages.PeerReachable(logger, member, name(), connection.Peer.Url, connection.Remote);
            (_outageStart, _hasWarned) = (null, false);
        }
    }
}
