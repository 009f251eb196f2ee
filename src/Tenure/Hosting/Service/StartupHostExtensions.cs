using Microsoft.Extensions.DependencyInjection;
using Tenure;
using Tenure.Startup;

namespace Microsoft.Extensions.Hosting;

/// <summary>Runs startup steps before their host starts.</summary>
public static class StartupHostExtensions
{
    /// <summary>
    /// Runs the steps of <c>AddTenure</c> now, and not when the host starts. Call it if the code before <c>Run</c>,
    /// or the constructor of a hosted service, needs their results.
    /// </summary>
    /// <exception cref="Tenure.StartupStepException">A step has failed, or the wait for it has timed out.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled, or the host was stopped, for example by SIGTERM.</exception>
    public static Task RunStartupStepsAsync(this IHost host, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(host);
        if (host.Services.GetService<StartupService>() is not { } steps) return Task.CompletedTask;
        return StartupStop.HandleSignalsAsync(
            host.Services.GetService<IHostApplicationLifetime>(), () => steps.StartingAsync(cancellationToken));
    }
}
