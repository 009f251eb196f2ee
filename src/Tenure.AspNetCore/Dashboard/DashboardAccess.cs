using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.AspNetCore;

/// <summary>
/// Demands that the application chooses who may use a dashboard. The default policy, the fallback policy and a route group's policy
/// do not count, because they often admit every customer. In the endpoints' metadata, the page's own entries follow this object.
/// </summary>
/// <param name="services">The host's services.</param>
/// <param name="pattern">The page's path.</param>
/// <param name="page">Builds the page's endpoints without the route groups around them, which it can do before the host starts.</param>
internal sealed class DashboardAccess(IServiceProvider services, string pattern, EndpointDataSource page)
{
    private const string Advice = "add .RequireAuthorization(policy => policy.RequireRole(\"operator\")) to that call, "
        + "or .AllowAnonymous() if something else keeps others away from it.";

    private readonly bool _isDevelopment = services.GetRequiredService<IHostEnvironment>().IsDevelopment();

    private string Refusal => _isDevelopment
        ? $"MapTenure(\"{pattern}\") has no authorization policy of its own, so it serves only direct requests to localhost: "
            + $"in a container or behind a proxy, {Advice}"
        : $"MapTenure(\"{pattern}\") needs an authorization policy of its own outside Development, because a default, fallback or "
            + $"group's policy may admit customers: {Advice}";

    public void Protect(IEndpointConventionBuilder endpoints)
    {
        endpoints.WithMetadata(this).Finally(Complete);
        services.GetService<EarlyChecks>()?.Add(Check);

        // A Startup class maps the page only after the early checks, and it is too late to add a hosted service.
        if (services.GetService<StartupGate>() is { } gate) gate.AddCheck(Check);
        else services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(CheckOrStop);
    }

    private static bool IsChosenPolicy(object item) => item is AuthorizationPolicy or IAuthorizationRequirementData
        || (item is IAuthorizeData data && !string.IsNullOrWhiteSpace(data.Policy + data.Roles));

    private bool HasChoice(IEnumerable<object> metadata)
    {
        object[] own = [.. metadata.SkipWhile(item => item != this)];
        // A policy without the attribute would be ignored if UseAuthorization precedes UseRouting.
        return own.OfType<IAllowAnonymous>().Any() || (own.Any(IsChosenPolicy) && metadata.OfType<IAuthorizeData>().Any());
    }

    private void Complete(EndpointBuilder endpoint)
    {
        IList<object> metadata = endpoint.Metadata;
        if (HasChoice(metadata))
        {
            // A route group's AllowAnonymous would override the page's policy.
            foreach (IAllowAnonymous inherited in metadata.TakeWhile(item => item != this).OfType<IAllowAnonymous>().ToArray())
                metadata.Remove(inherited);
            return;
        }

        // Outside Development, the server can listen for a moment before a late check stops the host.
        RequestDelegate serve = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = http =>
            _isDevelopment && LocalRequest.IsDirect(http) ? serve(http) : http.WriteProblemAsync(StatusCodes.Status403Forbidden, Refusal);
    }

    private void Check()
    {
        EndpointMetadataCollection metadata = page.Endpoints[0].Metadata;
        if (!_isDevelopment && !HasChoice(metadata)) throw Broken(Refusal);

        // By this service, WebApplication decides whether it adds the middleware for authorization.
        bool lacksServices = services.GetService<IServiceProviderIsService>()?.IsService(typeof(IAuthorizationHandlerProvider)) == false;
        if (lacksServices && metadata.GetMetadata<IAuthorizeData>() is not null)
        {
            throw Broken($"MapTenure(\"{pattern}\") requires authorization, so call builder.Services.AddAuthorization(), and "
                + "AddAuthentication with your service's login.");
        }

        BrokenOptionsException Broken(string message) => new(pattern, typeof(TenureDashboardOptions), [message]);
    }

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
