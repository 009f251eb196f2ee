using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>Stops a host whose work can lead only once in a process, when that leadership has ended.</summary>
internal static class SingleLeadership
{
    /// <summary>The host stops at once, because work that ignores its cancellation may never return.</summary>
    /// <param name="stopping">A host that is taken out stops only when it is put back, because a restart would put it back.</param>
    public static void Begin(HostedElection hosted, Leadership leadership, CancellationToken stopping)
    {
        hosted.OnlyToken = leadership.Token.Number;
        leadership.WhenLost(() =>
        {
            if (!stopping.IsCancellationRequested) StopHost(hosted);
        });
    }

    public static void StopHost(HostedElection hosted)
    {
        IHostApplicationLifetime lifetime = hosted.Services.GetRequiredService<IHostApplicationLifetime>();
        if (lifetime.ApplicationStopping.IsCancellationRequested) return;
        hosted.Election.Context.Log.StopsHost(hosted.Name, hosted.OnlyToken!.Value);

        // After exit code 0, a supervisor may not start the process again.
        if (Environment.ExitCode == 0) Environment.ExitCode = 1;
        // The application's callbacks may block, and the release of the lease waits for the caller.
        _ = hosted.Election.Runtime.RunBlocking(lifetime.StopApplication);
    }
}
