using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of the etcd backend. Their ids, names and fields never change.</summary>
internal static partial class EtcdLogMessages
{
    [LoggerMessage(11, LogLevel.Debug, "etcd at {Endpoint}: {Method} failed: {Trouble}")]
    public static partial void CallFailed(this ILogger logger, string endpoint, string method, string trouble);

    [LoggerMessage(50, LogLevel.Error,
        "Could not clean up the keys of candidates that have left or stopped responding; the next renewal tries again")]
    public static partial void SweepThrew(this ILogger logger, Exception exception);

    [LoggerMessage(55, LogLevel.Information, "Ignoring a member that the cluster advertised: {Trouble}")]
    public static partial void MemberUnproven(this ILogger logger, string trouble);
}
