using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds health checks of elections.</summary>
public static partial class LeaderElectionHealthChecksBuilderExtensions
{
    /// <summary>
    /// Replaces the check of an election, a group or an application's jobs, to give it a name, a status or tags. The check is healthy
    /// while this process leads or waits for its turn. It is degraded while the backend cannot be reached, nobody leads, the work keeps
    /// failing, a fence refuses the leader's token, or a job is overdue or failing. It is unhealthy when trying again cannot help.
    /// </summary>
    /// <param name="builder">The builder that the check is added to.</param>
    /// <param name="election">The election's name.</param>
    /// <param name="name">The check's name. The default is <c>election-</c> followed by the election's name.</param>
    /// <param name="failureStatus">The status that the check reports when trying again cannot help. The default is
    /// unhealthy.</param>
    /// <param name="tags">Tags by which an application can select the check.</param>
    public static IHealthChecksBuilder AddLeaderElection(
        this IHealthChecksBuilder builder,
        string election,
        string? name = null,
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null)
    {
        builder.RequireAtStartup<ILeaderElection>("election", election);
        builder.Services.AddKeyedSingleton(election, new OwnHealthCheck());
        return builder.Add(new HealthCheckRegistration(
            name ?? $"election-{election}",
            provider => new LeaderElectionHealthCheck(provider.Election(election)),
            failureStatus,
            tags));
    }

    /// <summary>
    /// Makes the startup fail if the health check names something that is not registered. A mistyped name would otherwise fail each
    /// request of the health endpoint.
    /// </summary>
    internal static void RequireAtStartup<TService>(this IHealthChecksBuilder builder, string kind, string name) =>
        EarlyChecks.AddTo(builder.Services, provider =>
        {
            if (provider.GetService<IServiceProviderIsKeyedService>()?.IsKeyedService(typeof(TService), name) == false)
                throw new BrokenOptionsException(
                    name, typeof(LeaderElectionOptions), [$"A health check names the {kind} '{name}', which this host has not added."]);
        });
}
