using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore;

/// <summary>
/// Keeps requests from waiting in a host that stops. At the end of its <see cref="HostOptions.ShutdownTimeout"/>, the server
/// aborts its connections, and a sender could then not tell whether the endpoint has run.
/// </summary>
internal sealed class HostStop(IServiceProvider services, IncomingLinks links, IOptions<HostOptions> host) : IHostedLifecycleService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private long _began;

    /// <summary>Whether a request that waits must give up now, so that its 503 still reaches the client.</summary>
    public bool IsAlmostOver
    {
        get
        {
            long began = Volatile.Read(ref _began);
            TimeSpan timeout = host.Value.ShutdownTimeout;
            return began != 0 && timeout != Timeout.InfiniteTimeSpan
                && Stopwatch.GetElapsedTime(began) > timeout - WaitBudget.Margin.AtMost(timeout / 2);
        }
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(() => _ = RefuseLinksEarlyAsync());
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => links.CloseAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Refuses links as soon as no route admits requests. Open requests and hung work can delay the handover. New requests wait for it in
    /// their senders, which stay.
    /// </summary>
    private async Task RefuseLinksEarlyAsync()
    {
        Volatile.Write(ref _began, Stopwatch.GetTimestamp());
        LeaderRoute[] leaders = [.. services.GetServices<LeaderRoute>()];
        OwnerRoute[] owners = [.. services.GetServices<OwnerRoute>()];
        while (!IsAlmostOver && (leaders.Any(route => route.Admits) || owners.Any(route => route.Admits)))
            await Task.Delay(PollInterval);
        await links.RefuseAsync();
    }
}
