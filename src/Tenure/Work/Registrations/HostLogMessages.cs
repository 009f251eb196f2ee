using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of a host. Their ids, names and fields never change.</summary>
internal static partial class HostLogMessages
{
    [LoggerMessage(20, LogLevel.Warning,
        "Election '{Election}' has no backend and works only among the processes of {Reach}. "
        + "To share it, add a backend's package, such as Tenure.Postgres or Tenure.Etcd, and call UsePostgres or UseEtcd; "
        + "if you want it to be local, call UseLocal()")]
    public static partial void HeldAlone(this ILogger logger, string election, string reach);

    [LoggerMessage(21, LogLevel.Warning,
        "Election '{Election}': the host stops its services after {ShutdownTimeout}, but the work may need its "
        + "DrainTimeout of {DrainTimeout}. "
        + "Set a longer HostOptions.ShutdownTimeout, or others may have to wait until the lease expires")]
    public static partial void DrainCutShort(this ILogger logger, string election, TimeSpan shutdownTimeout, TimeSpan drainTimeout);

    [LoggerMessage(566, LogLevel.Information,
        "Election '{Election}': no job or work runs, because this process only generates OpenAPI documents")]
    public static partial void WorkSkipped(this ILogger logger, string election);

    [LoggerMessage(231, LogLevel.Warning,
        "Election '{Election}': {Fence} has not responded within {Limit}, so the host starts without its check. "
        + "Each leadership checks it again")]
    public static partial void FenceUnchecked(this ILogger logger, string election, string fence, TimeSpan limit);

    [LoggerMessage(540, LogLevel.Warning, "Election '{Election}': a fenced write of the leader has failed: {Reason}")]
    public static partial void FencedWriteFailed(this ILogger logger, string election, string reason);

    [LoggerMessage(541, LogLevel.Warning,
        "Election '{Election}': its fence or a guard is missing; waiting up to {Limit} in case {Services} creates it. "
        + "If that is a migration, register it with RunAtStartup, so that requests and work wait for it. Otherwise the start will fail "
        + "with: {Trouble}")]
    public static partial void FenceAwaited(this ILogger logger, string election, TimeSpan limit, string services, string trouble);

    [LoggerMessage(569, LogLevel.Warning,
        "The host's start waits, because {Context} cannot be created without its database ({Reason}). "
        + "With a fixed version instead of ServerVersion.AutoDetect, only startup steps wait for it")]
    public static partial void ContextAwaited(this ILogger logger, string context, string reason);

    [LoggerMessage(555, LogLevel.Warning,
        "Election '{Election}': a decorator of IHostedService wraps Tenure's own service, so other hosted services may stop before "
        + "the work has ended. Decorate before you add the election, or forward IHostedLifecycleService")]
    public static partial void LifecycleHidden(this ILogger logger, string election);

    [LoggerMessage(556, LogLevel.Critical, "Election '{Election}' cannot run in this host")]
    public static partial void DecoratedElectionFailed(this ILogger logger, string election, Exception exception);
}
