using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure;
using Tenure.AspNetCore;
using Tenure.Replicas;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds the dashboard to an application.</summary>
public static class TenureDashboardEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Serves a page with this application's jobs, groups and elections and an operator's actions, and a JSON API below
    /// it. Pass a policy to <c>RequireAuthorization</c> on the result, or call <c>AllowAnonymous</c>. Otherwise the host starts only
    /// in the environment Development, where the page then serves only direct requests to localhost.
    /// </summary>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="pattern">The page's path.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The page and its API, on which to call <c>RequireAuthorization</c>.</returns>
    public static IEndpointConventionBuilder MapTenure(
        this IEndpointRouteBuilder endpoints,
        [StringSyntax("Route")] string pattern = "/tenure",
        Action<TenureDashboardOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        TenureDashboardOptions options = new();
        configure?.Invoke(options);

        RouteGroupBuilder group = endpoints.MapGroup(pattern).ExcludeFromDescription();
        // The output cache ignores a response's Cache-Control.
        group.WithMetadata(new OutputCacheAttribute { NoStore = true });
        new DashboardAccess(endpoints.ServiceProvider, pattern, endpoints.DataSources.Last()).Protect(group);
        LocalReplica replica = EnableReports(endpoints.ServiceProvider, options);
        new DashboardEndpoints(endpoints.ServiceProvider, replica, options.ReadOnly, options.HideOutputAndMessages).MapTo(group);
        return group;
    }

    private static LocalReplica EnableReports(IServiceProvider services, TenureDashboardOptions options)
    {
        if (services.GetService<ReplicaReporter>() is not { } reporter) return new LocalReplica(services);
        reporter.HasDashboard = true;
        reporter.Replica.WantsMessages |= options.KeepErrorMessages;
        // The host may have no work that would start it.
        services.GetService<IHostApplicationLifetime>()?.ApplicationStarted.Register(reporter.Start);
        return reporter.Replica;
    }
}
