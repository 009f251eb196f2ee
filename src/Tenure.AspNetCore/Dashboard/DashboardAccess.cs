using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore;

/// <summary>
/// Keeps a dashboard without authorization out of production, and one whose policy cannot work out of every environment.
/// It also marks its dashboard's endpoints.
/// </summary>
internal sealed class DashboardAccess(IServiceProvider services, string pattern, bool showsMessages)
{
    private readonly ILogger _logger = services.GetRequiredService<ILogger<LeaderElection>>();
    private readonly bool _isDevelopment = services.GetRequiredService<IHostEnvironment>().IsDevelopment();

    /// <summary>By this service, <see cref="WebApplication"/> decides whether it adds the middleware for authorization.</summary>
    private readonly bool _lacksServices =
        services.GetService<IServiceProviderIsService>()?.IsService(typeof(IAuthorizationHandlerProvider)) == false;

    private AuthorizationPolicy? Fallback => services.GetService<IOptions<AuthorizationOptions>>()?.Value.FallbackPolicy;

    public static void Require(IEndpointConventionBuilder endpoints, IServiceProvider services, string pattern, bool showsMessages)
    {
        DashboardAccess access = new(services, pattern, showsMessages);
        if (access._isDevelopment && !access._lacksServices) return;
        endpoints.WithMetadata(access).Finally(access.Complete);

        // The policies are known only when the pipeline is built, and it is too late to add a hosted service.
        if (services.GetService<StartupGate>() is { } gate) gate.AddCheck(access.Check);
        else services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(access.CheckOrStop);
    }

    private static bool IsPolicy(object item) =>
        item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData;

    private void Complete(EndpointBuilder endpoint)
    {
        IList<object> metadata = endpoint.Metadata;
        if (Fallback is { } fallback && !metadata.Any(IsPolicy))
        {
            // Only with the attribute does the framework refuse a request that has not passed UseAuthorization.
            metadata.Add(new AuthorizeAttribute());
            metadata.Add(fallback);
        }

        // The server listens for a moment before the check at the startup.
        if (ProblemOf([.. metadata]) is { } problem)
            endpoint.RequestDelegate = http => http.WriteProblemAsync(StatusCodes.Status403Forbidden, problem);
    }

    private string? ProblemOf(IReadOnlyList<object> metadata)
    {
        if (_lacksServices && metadata.OfType<IAuthorizeData>().Any())
        {
            return $"MapTenure(\"{pattern}\") requires authorization, but its services are missing. Call "
                + "builder.Services.AddAuthorization(), and AddAuthentication with your service's login.";
        }

        if (_isDevelopment) return null;

        // What precedes this object comes from the route groups around the dashboard.
        bool isOpenOnPurpose = metadata.SkipWhile(item => item != this).OfType<IAllowAnonymous>().Any();
        if (isOpenOnPurpose) return null;
        if (metadata.OfType<IAllowAnonymous>().Any())
        {
            return $"MapTenure(\"{pattern}\") is in a route group with AllowAnonymous, which overrides every "
                + "authorization policy. Map it outside that group.";
        }

        // A policy without the attribute would be ignored if UseAuthorization precedes UseRouting.
        return metadata.OfType<IAuthorizeData>().Any()
            ? null
            : $"MapTenure(\"{pattern}\") needs an authorization policy outside the environment Development. Add "
                + ".RequireAuthorization(policy), or .AllowAnonymous() if something else keeps others away from it.";
    }

    private void Check()
    {
        EndpointMetadataCollection? metadata = services.GetRequiredService<EndpointDataSource>().Endpoints
            .Select(endpoint => endpoint.Metadata)
            .FirstOrDefault(each => each.Contains(this));
        if (metadata is null) return;
        if (ProblemOf(metadata) is { } problem)
            throw new BrokenOptionsException(pattern, typeof(TenureDashboardOptions), [problem]);
        if (_isDevelopment) return;
        if (metadata.GetMetadata<IAllowAnonymous>() is not null) _logger.DashboardOpen(pattern);
        else if (showsMessages && !metadata.Any(IsChosenPolicy)) _logger.DashboardShowsMessages(pattern);
    }

    /// <summary>
    /// Whether this metadata names a policy or roles. The default policy and the fallback policy usually admit all users of the
    /// application.
    /// </summary>
    private bool IsChosenPolicy(object item) => item switch
    {
        IAuthorizationRequirementData => true,
        IAuthorizeData data => !string.IsNullOrWhiteSpace(data.Policy) || !string.IsNullOrWhiteSpace(data.Roles),
        AuthorizationPolicy policy => policy != Fallback,
        _ => false,
    };

    /// <summary>
    /// Runs the check in a host without work, and stops the host if it fails. The host would only log this callback's exception.
    /// </summary>
    private void CheckOrStop()
    {
        try
        {
            Check();
        }
        catch (BrokenOptionsException)
        {
            Environment.ExitCode = 1;
            services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
            throw;
        }
    }
}
