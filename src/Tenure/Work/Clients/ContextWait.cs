using System.Data.Common;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Delays a host's start while a context cannot be created without its server, as with <c>ServerVersion.AutoDetect</c>. Only the
/// context tells which database has the elections, and which other contexts share it.
/// </summary>
internal static class ContextWait
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Blocks, because the container's factories call it. Any other failure is left to the caller's own attempt.</summary>
    /// <exception cref="OperationCanceledException">The host is stopping, or its time for the startup is over.</exception>
    public static void UntilCreatable(IServiceProvider host, Type context)
    {
        if (host.GetService<IHostApplicationLifetime>() is not { ApplicationStarted.IsCancellationRequested: false } lifetime) return;
        if (DocumentTool.IsRunning || FindOutage(host, context) is not { } outage) return;
        host.GetRequiredService<ILogger<LeaderElection>>().ContextAwaited(context.DisplayName(), OneLine.Of(outage.Message).TrimEnd('.'));
        TimeSpan limit = host.GetRequiredService<IOptions<HostOptions>>().Value.StartupTimeout;
        long began = Stopwatch.GetTimestamp();
        do
        {
            bool isStopping = lifetime.ApplicationStopping.WaitHandle.WaitOne(Pause);
            bool isLate = limit != Timeout.InfiniteTimeSpan && Stopwatch.GetElapsedTime(began) > limit;
            if (!isStopping && !isLate) continue;
            OperationCanceledException stop = new($"The start has ended while {context.DisplayName()} could not reach its database.");
            if (isStopping) StartupStop.PrepareExit(stop);
            throw stop;
        }
        while (FindOutage(host, context) is not null);
    }

    private static DbException? FindOutage(IServiceProvider host, Type context)
    {
        try
        {
            ContextDataSource.ReadConnection(host, context).Dispose();
            return null;
        }
        catch (Exception exception)
        {
            return exception is DbException { IsTransient: true } outage ? outage : null;
        }
    }
}
