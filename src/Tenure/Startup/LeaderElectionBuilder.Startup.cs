using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Startup;

namespace Tenure;

// Adds the steps that precede a host's start.
public sealed partial class LeaderElectionBuilder
{
    /// <summary>
    /// Runs a step, such as a migration, on one replica at a time before the host starts. The host serves no request and starts
    /// no work until the step has succeeded, and does not start if it fails. Steps run in the order of their registration.
    /// </summary>
    /// <remarks>
    /// The step must be safe to repeat, because it runs again if its replica dies. It is not fenced: a replica that was paused
    /// for longer than its lease can continue beside the next one. For exactly one effect, use <c>ExecuteOnceAtStartup</c>.
    /// </remarks>
    /// <typeparam name="TService">A service from the step's own scope, such as a <c>DbContext</c>.</typeparam>
    /// <param name="name">Identifies the step in all deployments: up to 64 ASCII letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="step">Its token is cancelled when the lease is lost, or the host stops.</param>
    /// <param name="version">If set, no replica runs the step again after it has succeeded for this version.</param>
    /// <param name="waitTimeout">How long this replica waits for its turn; by default ten minutes. It does not limit the step.</param>
    /// <exception cref="ArgumentException">An argument is not valid, or the name was added before.</exception>
    public LeaderElectionBuilder RunAtStartup<TService>(
        string name, Func<TService, CancellationToken, Task> step, string? version = null, TimeSpan? waitTimeout = null)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(step);
        return RunAtStartup(name, (services, token) => step(services.GetRequiredService<TService>(), token), version, waitTimeout);
    }

    /// <inheritdoc cref="RunAtStartup{TService}" path="/*[not(self::typeparam)]"/>
    public LeaderElectionBuilder RunAtStartup(
        string name, Func<IServiceProvider, CancellationToken, Task> step, string? version = null, TimeSpan? waitTimeout = null)
    {
        ArgumentNullException.ThrowIfNull(step);
        return Add(new UnfencedStep(Name, name, version, waitTimeout, step));
    }

    /// <summary>
    /// Runs a seed or a backfill in one fenced transaction before the host starts, as <c>RunAtStartup</c> does. The transaction
    /// also stores the version, so the step has one effect for it, even if its replica dies or is paused.
    /// </summary>
    /// <param name="name">Identifies the step in all deployments: up to 64 ASCII letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="version">Change it to run the step again.</param>
    /// <param name="step">Writes in the transaction, which is in the database of the election's SQL fence. It must not commit.</param>
    /// <param name="waitTimeout">How long this replica waits for its turn; by default ten minutes. It does not limit the step.</param>
    /// <exception cref="ArgumentException">An argument is not valid, or the name was added before.</exception>
    public LeaderElectionBuilder ExecuteOnceAtStartup(
        string name, string version, Func<DbConnection, DbTransaction, CancellationToken, Task> step, TimeSpan? waitTimeout = null)
    {
        ArgumentNullException.ThrowIfNull(step);
        return Add(new DataStep(Name, name, version, waitTimeout) { FindFence = FindFence, RunAsync = RunAsync });

        static IDatabaseFence FindFence(HostedElection hosted) =>
            hosted.RegisteredFences.OfType<DataSourceFence>().ToArray() is [var only]
                ? only
                : throw new InvalidOperationException(
                    $"{nameof(ExecuteOnceAtStartup)} needs one WithSqlFence, without PerTenant. For a DbContext, name its type.");

        Task RunAsync(WorkScope scope, StepTransaction once, CancellationToken lost) => FindFence(once.Hosted).UseAsync(
            async (fence, connection) =>
            {
                await fence.ExecuteAsync(
                    connection,
                    scope.Leadership.Token,
                    (_, transaction, _) => once.RunAsync(fence, transaction, () => step(connection, transaction, lost), lost),
                    lost);
                return true;
            },
            lost);
    }

    internal LeaderElectionBuilder Add(StartupStep step)
    {
        StartupStep[] earlier = [.. Services.Where(service => service.ServiceType == typeof(StartupStep))
            .Select(service => (StartupStep)service.ImplementationInstance!)];
        if (earlier.Any(other => other.Election == step.Election))
            throw new ArgumentException($"The startup step '{step.Name}' was added to '{Name}' before. Give each step its own name.");
        Update(Registration with { HasSiblings = true });
        StartupService.AddTo(Services.AddSingleton(step));
        return this;
    }
}
