using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore;

/// <summary>
/// Checks the token of a request that may be only a read. A new leader's first read must raise the fence. But a raise
/// with an invented token locks every leader out, so it takes the authorization of a write.
/// </summary>
internal static class ArrivalCheck
{
    /// <summary>Raises the fence if the caller is authorized to write, and otherwise only compares the token.</summary>
    /// <param name="mayWrite">Whether an endpoint of the application may write behind this fence.</param>
    /// <exception cref="FenceException">The fence refused the token, or could not check it.</exception>
    public static async Task RunAsync(HttpContext context, IFence fence, FencingToken token, Func<Endpoint, bool> mayWrite)
    {
        if (await IsWriterAsync(context, mayWrite))
        {
            await fence.RaiseAsync(token, context.RequestAborted);
            return;
        }

        FenceStatus status = fence is IGroupFence group
            ? await group.GetPartitionStatusAsync(
                GroupScope.PartitionOf(group.Group, token.Scope) ?? throw GroupScope.RefuseForeign("group", group.Group, token),
                context.RequestAborted)
            : await fence.GetStatusAsync(context.RequestAborted);
        status.ThrowIfRefused(token);
        if (status.Highest != token)
            context.RequestServices.GetRequiredService<ILogger<IFence>>().FenceNotRaised(token.Scope, token.Holder, token.Number);
    }

    private static async Task<bool> IsWriterAsync(HttpContext context, Func<Endpoint, bool> mayWrite)
    {
        Endpoint? own = context.GetEndpoint();
        // The request has already passed the policy of its own endpoint.
        if (own is not null && mayWrite(own) && await PolicyOfAsync(own, context) is not null) return true;

        bool isProtected = false;
        foreach (Endpoint write in context.RequestServices.GetRequiredService<EndpointDataSource>().Endpoints.Where(mayWrite))
        {
            if (await PolicyOfAsync(write, context) is not { } policy) continue;
            if (await SatisfiesAsync(context, policy)) return true;
            isProtected = true;
        }

        // Without policies, every caller can write, or the application checks its callers in middleware of its own.
        return !isProtected && own?.Metadata.GetMetadata<IAllowAnonymous>() is null;
    }

    /// <summary>The policy that the authorization middleware applies to an endpoint; null if it is open to everybody.</summary>
    private static async Task<AuthorizationPolicy?> PolicyOfAsync(Endpoint endpoint, HttpContext context)
    {
        EndpointMetadataCollection metadata = endpoint.Metadata;
        if (metadata.GetMetadata<IAllowAnonymous>() is not null
            || context.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } provider)
            return null;

        AuthorizationPolicy? policy = await AuthorizationPolicy.CombineAsync(
            provider, metadata.GetOrderedMetadata<IAuthorizeData>(), metadata.GetOrderedMetadata<AuthorizationPolicy>());
        IAuthorizationRequirement[] more =
            [.. metadata.GetOrderedMetadata<IAuthorizationRequirementData>().SelectMany(data => data.GetRequirements())];
        return more.Length == 0
            ? policy
            : new AuthorizationPolicy([.. policy?.Requirements ?? [], .. more], policy?.AuthenticationSchemes ?? []);
    }

    private static async Task<bool> SatisfiesAsync(HttpContext context, AuthorizationPolicy policy)
    {
        // A policy with authentication schemes of its own replaces the user, which the endpoint must not notice.
        ClaimsPrincipal user = context.User;
        try
        {
            IPolicyEvaluator evaluator = context.RequestServices.GetRequiredService<IPolicyEvaluator>();
            AuthenticateResult caller = await evaluator.AuthenticateAsync(policy, context);
            return (await evaluator.AuthorizeAsync(policy, caller, context, resource: context)).Succeeded;
        }
        finally
        {
            if (context.User != user) context.User = user;
        }
    }
}
