using Microsoft.Extensions.DependencyInjection;
using Tenure;
using Tenure.Startup;

namespace Microsoft.Extensions.Hosting;

/// <summary>What a host of <c>AddTenure</c> can do before it starts, or instead.</summary>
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

    /// <summary>
    /// Gives a copy of another environment's records to this host's environment. All its jobs then count their ticks from now, and
    /// forget their runs, retries, requests and lists. Call it instead of <c>Run</c>. It is safe to repeat.
    /// </summary>
    /// <param name="host">It cannot start afterwards.</param>
    /// <param name="environment">The environment that the records belong to, such as <c>Production</c>.</param>
    /// <param name="cancellationToken">Ends the requests, and the wait for a sign of another host.</param>
    /// <exception cref="InvalidOperationException">A host uses the records, or they belong to a third environment.</exception>
    /// <exception cref="Tenure.LeaderElectionException">A request has failed.</exception>
    public static Task AdoptCopyAsync(this IHost host, string environment, CancellationToken cancellationToken = default) =>
        ChangeEnvironmentAsync(host, environment, isCopy: true, cancellationToken);

    /// <summary>
    /// Gives records that were marked with the wrong environment to this host's, and keeps all that its jobs owe and list. Call it
    /// instead of <c>Run</c>, and never for a copy. It is safe to repeat.
    /// </summary>
    /// <inheritdoc cref="AdoptCopyAsync"/>
    public static Task CorrectEnvironmentAsync(this IHost host, string environment, CancellationToken cancellationToken = default) =>
        ChangeEnvironmentAsync(host, environment, isCopy: false, cancellationToken);

    private static Task ChangeEnvironmentAsync(IHost host, string environment, bool isCopy, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(host);
        ArgumentException.ThrowIfNullOrWhiteSpace(environment);
        StartupService startup = host.Services.GetService<StartupService>()
            ?? throw new InvalidOperationException("Only the records of AddTenure have an environment, and this host does not call it.");
        return startup.ChangeEnvironmentAsync(environment, isCopy, cancellationToken);
    }
}
