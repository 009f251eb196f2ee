using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Connects Tenure to the health checks and the telemetry of a host.</summary>
public static class TenureDiagnosticsServiceCollectionExtensions
{
    /// <summary>
    /// Adds a health check for each election, job set and group of this host, and enables Tenure's meter and trace source in
    /// OpenTelemetry if the application uses it. Call it before or after the elections are added.
    /// </summary>
    /// <remarks>
    /// The checks have the tag <c>tenure</c>, and the names that <c>AddHealthChecks().AddLeaderElection</c> and <c>AddJobs</c>
    /// give them. A check that the application has added under such a name stays as it is. One failed job degrades every
    /// replica, so a readiness endpoint that responds to Degraded with 503 has to exclude that tag.
    /// </remarks>
    public static IServiceCollection AddTenureDiagnostics(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddMetrics(metrics => metrics.EnableMetrics(TenureDiagnostics.MeterName));
        OpenTelemetrySources.Add(services, TenureDiagnostics.ActivitySourceName);
        services.AddHealthChecks();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IPostConfigureOptions<HealthCheckServiceOptions>, MissingHealthChecks>());
        return services;
    }
}
