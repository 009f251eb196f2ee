using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

// Connects Tenure to the health checks and the telemetry of a host.
public static partial class TenureServiceCollectionExtensions
{
    /// <summary>
    /// Adds a health check for each election, job set and group of this host, and enables Tenure's meter and trace source in
    /// OpenTelemetry if the application uses it. <c>AddTenure</c> and <c>AddLeaderElection</c> call it, and a further call does nothing.
    /// </summary>
    /// <remarks>
    /// The checks have the tag <c>tenure</c>. One that you add with <c>AddHealthChecks().AddLeaderElection</c> replaces that
    /// election's. One failed job degrades every replica, so a readiness endpoint that responds to Degraded with 503 has to exclude
    /// that tag.
    /// </remarks>
    public static IServiceCollection AddTenureDiagnostics(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(service => !service.IsKeyedService && service.ImplementationType == typeof(MissingHealthChecks))) return services;
        services.AddMetrics(metrics => metrics.EnableMetrics(TenureDiagnostics.MeterName));
        OpenTelemetrySources.Add(services, TenureDiagnostics.ActivitySourceName);
        services.AddHealthChecks();
        return services.AddSingleton<IPostConfigureOptions<HealthCheckServiceOptions>, MissingHealthChecks>();
    }
}
