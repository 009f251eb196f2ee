using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore;

/// <summary>Finds an authorization policy with which ASP.NET Core would respond with 500.</summary>
internal static class PolicyCheck
{
    /// <summary>Returns the rest of a sentence about the endpoint, or null.</summary>
    public static string? FindProblem(EndpointMetadataCollection metadata, IServiceProvider host)
    {
        if (metadata.GetOrderedMetadata<IAuthorizeData>() is not [_, ..] attributes) return null;
        using IServiceScope scope = host.CreateScope();
        IServiceProvider services = scope.ServiceProvider;
        if (services.GetService<IAuthorizationPolicyProvider>() is not { } provider)
            return "requires authorization, so call builder.Services.AddAuthorization(), and AddAuthentication with your service's login.";

        // An application's own provider may need a request or a database. The framework's completes at once.
        if (provider.GetType() != typeof(DefaultAuthorizationPolicyProvider)) return null;
        Task<AuthorizationPolicy?> combined =
            AuthorizationPolicy.CombineAsync(provider, attributes, metadata.GetOrderedMetadata<AuthorizationPolicy>());
        if (combined.Exception?.InnerException is { } unknown) return $"needs a policy that AddAuthorization has added: {unknown.Message}";
        bool needsDefaultScheme = metadata.GetMetadata<IAllowAnonymous>() is null
            && combined is { IsCompletedSuccessfully: true, Result: { AuthenticationSchemes: [] } policy }
            && policy.Requirements.Any(NeedsUser)
            && services.GetService<IAuthorizationMiddlewareResultHandler>() is AuthorizationMiddlewareResultHandler;
        return needsDefaultScheme && !HasDefaultScheme(services)
            ? "has a policy that needs a login, so call AddAuthentication with a default scheme, or name a scheme in the policy."
            : null;
    }

    private static bool NeedsUser(IAuthorizationRequirement requirement) =>
        requirement is DenyAnonymousAuthorizationRequirement or RolesAuthorizationRequirement or ClaimsAuthorizationRequirement;

    /// <summary>The only scheme is the default too. IIS may add its scheme later, so a name is enough.</summary>
    private static bool HasDefaultScheme(IServiceProvider services) => services.GetService<IAuthenticationSchemeProvider>() is { } schemes
        && (services.GetRequiredService<IOptions<AuthenticationOptions>>().Value.DefaultScheme is not null
            || schemes.GetDefaultChallengeSchemeAsync() is not { IsCompletedSuccessfully: true, Result: null });
}
