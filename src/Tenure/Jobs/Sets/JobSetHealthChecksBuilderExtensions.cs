using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the health check of a job set.</summary>
public static class JobSetHealthChecksBuilderExtensions
{
    /// <summary>
    /// Adds one check for all jobs of a set that was added with <c>AddJobs</c>. It is degraded while the store cannot be reached,
    /// a source fails, or a job is overdue, failing or has an invalid schedule. Its description names such jobs.
    /// </summary>
    /// <param name="builder">The builder that the check is added to.</param>
    /// <param name="set">The set's name.</param>
    /// <param name="name">The check's name. The default is <c>jobs-</c> followed by the set's name.</param>
    /// <param name="tags">Tags by which an application can select the check.</param>
    public static IHealthChecksBuilder AddJobs(
        this IHealthChecksBuilder builder, string set, string? name = null, IEnumerable<string>? tags = null) =>
        builder.AddLeaderElection(set, name ?? $"jobs-{set}", HealthStatus.Unhealthy, tags);
}
