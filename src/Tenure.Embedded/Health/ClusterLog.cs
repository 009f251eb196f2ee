using System.Net;
using Microsoft.Extensions.Logging;
using Tenure.Protocols;

namespace Tenure.Embedded;

/// <summary>Logs the changes in a replica's reports. A deployment passes through many states, so only lasting ones get warnings.</summary>
internal sealed class ClusterLog(string name, ElectionRuntime runtime, ILogger logger)
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    /// <summary>The members are logged when they have not changed for this long.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(1);

    /// <summary>For each kind of finding: when it began or was last logged, and the message that was logged.</summary>
    private readonly Dictionary<string, (MonotonicTime At, string? Logged)> _findings = [];

    private (string? Text, MonotonicTime Since) _members;
    private string? _loggedMembers;

    public void Write(ClusterReport report)
    {
        MonotonicTime now = runtime.Clock.Now;
        if (report.Members is { } members) Write(members, now);
        ElectionProblem[] findings = [.. report.Problems, .. report.Warnings];
        foreach (string over in _findings.Keys.Except(findings.Select(finding => finding.Kind)).ToArray()) _findings.Remove(over);
        foreach (ElectionProblem finding in findings)
        {
            if (_findings.TryAdd(finding.Kind, (now, null)) && finding.Kind == ElectionProblem.NotAMember)
                logger.MemberWaits(finding.Message);
            (MonotonicTime at, string? logged) = _findings[finding.Kind];
            if (finding.Message == logged && report.Warnings.Contains(finding)) continue;
            if (now < at + (logged is null ? GracePeriod : finding.Message == logged ? RepeatInterval : MinInterval)) continue;
            _findings[finding.Kind] = (now, finding.Message);
            logger.ClusterNeedsAttention(finding.Kind, finding.Message);
        }
    }

    private void Write(MemberList members, MonotonicTime now)
    {
        // The lag changes all the time.
        string text = members.Describe(withLag: false);
        if (text != _members.Text) _members = (text, now);
        if (text == _loggedMembers || now < _members.Since + SettlingTime) return;
        _loggedMembers = text;
        string withLag = members.Describe(withLag: true);
        logger.MembersChanged(name, withLag);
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

    [LoggerMessage(1307, LogLevel.Information, "The embedded member '{Name}' stays for the runs of {Peers}.")]
    public static partial void MemberStays(this ILogger logger, string name, string peers);

    [LoggerMessage(1308, LogLevel.Warning,
        "The embedded member '{Name}' ignores RecoverFrom, because a majority of the members calls it or has open ports.")]
    public static partial void RecoveryIgnored(this ILogger logger, string name);
}
