using System.Net;
using Microsoft.Extensions.Logging;
using Tenure.Node.Tls;
using Tenure.Protocols;

namespace Tenure.Embedded;

/// <summary>Logs the changes in a replica's reports. A deployment passes through many states, so only lasting ones get warnings.</summary>
internal sealed class ClusterLog(string name, ElectionRuntime runtime, ILogger logger)
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);

    private readonly RecentWords _recent = new(runtime.Time);
    private readonly Dictionary<string, (MonotonicTime Since, string? Logged)> _findings = [];
    private string? _members;

    public void Write(ClusterReport report)
    {
        MonotonicTime now = runtime.Clock.Now;
        // The lag changes all the time.
        if (report.Members is { } members && members.Describe(withLag: false) is var text && text != _members)
        {
            _members = text;
            string withLag = members.Describe(withLag: true);
            logger.MembersChanged(name, withLag);
        }

        ElectionProblem[] findings = [.. report.Problems, .. report.Warnings];
        foreach (string over in _findings.Keys.Except(findings.Select(finding => finding.Kind)).ToArray()) _findings.Remove(over);
        foreach (ElectionProblem finding in findings)
        {
            if (_findings.TryAdd(finding.Kind, (now, null)) && finding.Kind == ElectionProblem.NotAMember)
                logger.MemberWaits(finding.Message);
            (MonotonicTime since, string? logged) = _findings[finding.Kind];
            bool isDue = now >= since + GracePeriod && (finding.Message != logged || report.Problems.Contains(finding));
            if (!isDue || !_recent.IsNew(finding.Message)) continue;
            _findings[finding.Kind] = (since, finding.Message);
            logger.ClusterNeedsAttention(finding.Kind, finding.Message);
        }
    }
}

internal static partial class EmbeddedLogMessages
{
    [LoggerMessage(1301, LogLevel.Information, "The embedded member '{Name}' sees {Members}.")]
    public static partial void MembersChanged(this ILogger logger, string name, string members);

    [LoggerMessage(1302, LogLevel.Information, "Starting: {State}.")]
    public static partial void MemberWaits(this ILogger logger, string state);

    [LoggerMessage(1303, LogLevel.Warning, "The embedded cluster needs attention ({Problem}): {State}.")]
    public static partial void ClusterNeedsAttention(this ILogger logger, string problem, string state);

    [LoggerMessage(1304, LogLevel.Warning,
        "The embedded member '{Name}' no longer belongs to its cluster. Its log is in {Directory} now, and it joins as a new member.")]
    public static partial void LogPutAside(this ILogger logger, string name, string directory);

    [LoggerMessage(1305, LogLevel.Warning,
        "The embedded member '{Name}' has replaced its cluster, as RecoverFrom says. Writes that only the lost members had are gone.")]
    public static partial void ClusterRecovered(this ILogger logger, string name);

    [LoggerMessage(1306, LogLevel.Warning, "Refused '{Name}' at {Remote}, which has the Cluster '{Cluster}'. Correct its Peers.")]
    public static partial void OtherClusterCalled(this ILogger logger, EndPoint? remote, string name, string cluster);

    [LoggerMessage(1307, LogLevel.Information, "The embedded member '{Name}' stays until {Peers} have finished their runs.")]
    public static partial void MemberStays(this ILogger logger, string name, string peers);
}
