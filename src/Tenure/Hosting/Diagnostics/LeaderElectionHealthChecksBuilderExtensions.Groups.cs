using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure;
using Tenure.Groups;

namespace Microsoft.Extensions.DependencyInjection;

// Adds the readiness check of a group.
public static partial class LeaderElectionHealthChecksBuilderExtensions
{
    /// <summary>
    /// Adds a check for a readiness probe. It is unhealthy until this host has joined the group, drained or not, or
    /// waits only for old replicas to stop. With <c>ObserveGroup</c>, it is unhealthy until the group was read. It then
    /// stays healthy, so that an outage does not take all replicas out of the load balancer.
    /// </summary>
    /// <param name="builder">The builder that the check is added to.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="name">The check's name. The default is <c>ready-</c> followed by the group's name.</param>
    /// <param name="tags">Tags by which an application can select the check.</param>
    public static IHealthChecksBuilder AddGroupReadiness(
        this IHealthChecksBuilder builder, string group, string? name = null, IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(group);
        builder.RequireAtStartup<PartitionGroup>("group", group);
        return builder.Add(new HealthCheckRegistration(
            name ?? $"ready-{group}",
            provider => new GroupReadinessCheck(provider.Election(group)),
            HealthStatus.Unhealthy,
            tags));
    }
}
