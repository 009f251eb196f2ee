using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>Stops a host whose work can lead only once in a process, when that leadership ends.</summary>
internal static class SingleLeadership
{
    /// <summary>The host stops at once, because work that ignores its cancellation may never return.</summary>
    public static void StopHostAfter(HostedElection hosted, Leadership leadership)
    {
        IHostApplicationLifetime lifetime = hosted.Services.GetRequiredService<IHostApplicationLifetime>();
        hosted.HasLedOnce = true;
        leadership.WhenLost(() =>
        {
            if (lifetime.ApplicationStopping.IsCancellationRequested) return;
            hosted.Election.Context.Log.StopsHost(hosted.Name, leadership.Token.Number);

            // After exit code 0, a supervisor may not start the process again.
            if (Environment.ExitCode == 0) Environment.ExitCode = 1;
            // The application's callbacks may block, and the release of the lease waits for this one.
            _ = hosted.Election.Runtime.RunBlocking(lifetime.StopApplication);
        });
    }
}
