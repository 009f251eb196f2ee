using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Tenure;
using Tenure.AspNetCore;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Sends requests to the owner of their key.</summary>
public static class OwnerEndpointConventionBuilderExtensions
{
    /// <summary>
    /// Lets only the owner of a request's key serve these endpoints. Other members and gateways forward or redirect the request.
    /// The group needs <c>ServeOwnerEndpoints</c>.
    /// </summary>
    /// <remarks>
    /// A key is a name of <c>RunForEachName</c>, or any text for numbered partitions. Keys are compared exactly. The endpoint finds
    /// its partition's token in <see cref="Leadership.Current"/>. The owner can change during a request, so writes need a fence.
    /// </remarks>
    /// <param name="endpoints">An endpoint, a group of endpoints, or all controllers.</param>
    /// <param name="routeValue">The name of the route parameter that has the key.</param>
    /// <param name="group">The group's name; not needed if only one group serves endpoints.</param>
    public static TBuilder RequireOwner<TBuilder>(this TBuilder endpoints, string routeValue, string? group = null)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(routeValue);
        return Require(endpoints, context => RouteValue(context, routeValue), $" in the route value '{routeValue}'", group);
    }

    /// <inheritdoc cref="RequireOwner{TBuilder}(TBuilder, string, string)" path="/*[not(self::param)]"/>
    /// <param name="endpoints">An endpoint, a group of endpoints, or all controllers.</param>
    /// <param name="key">Returns a request's key, or null if it has none. It runs in each process that the request passes.</param>
    /// <param name="group">The group's name; not needed if only one group serves endpoints.</param>
    public static TBuilder RequireOwner<TBuilder>(this TBuilder endpoints, Func<HttpContext, string?> key, string? group = null)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(key);
        return Require(endpoints, key, "", group);
    }

    /// <inheritdoc cref="RequireOwner{TBuilder}(TBuilder, string, string)" path="/*[not(self::param)]"/>
    /// <param name="endpoints">An endpoint, a group of endpoints, or all controllers.</param>
    /// <param name="header">The name of the header that has the key. A request must have it exactly once.</param>
    /// <param name="group">The group's name; not needed if only one group serves endpoints.</param>
    public static TBuilder RequireOwnerByHeader<TBuilder>(this TBuilder endpoints, string header, string? group = null)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(header);
        return Require(
            endpoints, context => context.Request.Headers[header] is [var only] ? only : null, $" in the header {header}", group);
    }

    private static TBuilder Require<TBuilder>(TBuilder endpoints, Func<HttpContext, string?> keyOf, string source, string? group)
        where TBuilder : IEndpointConventionBuilder =>
        new RoutedEndpoint((first, handle) =>
        {
            OwnerRoute route = RouteOf(first, group);
            Router router = first.RequestServices.GetRequiredKeyedService<Router>(route.Group.Name);
            return context => keyOf(context) is { Length: > 0 } key
                ? router.InvokeAsync(context, handle, route.For(key))
                : context.WriteProblemAsync(StatusCodes.Status400BadRequest, $"This request needs exactly one key{source}.");
        }).AddTo(endpoints);

    /// <summary>
    /// Returns a route's value, and throws if the route has no such parameter. A parameter that the route lacks is the application's
    /// mistake. A 400 would blame the client, and log nothing.
    /// </summary>
    private static string? RouteValue(HttpContext context, string name)
    {
        if (context.Request.RouteValues[name] is { } value) return value.ToString();
        return context.GetEndpoint() is RouteEndpoint endpoint && endpoint.RoutePattern.GetParameter(name) is null
            ? throw new InvalidOperationException(
                $"'{endpoint.DisplayName}' has RequireOwner(\"{name}\"), but its route has no parameter of that name.")
            : null;
    }

    private static OwnerRoute RouteOf(HttpContext context, string? group)
    {
        string? endpoint = context.GetEndpoint()!.DisplayName;
        OwnerRoute[] routes = [.. context.RequestServices.GetServices<OwnerRoute>()
            .Where(each => group is null || each.Group.Name == group)];
        return routes is [var only]
            ? only
            : throw new InvalidOperationException(routes.Length == 0
                ? $"'{endpoint}' requires an owner: call ServeOwnerEndpoints() on AddLeaderElection(\"{group ?? "NAME"}\")."
                : $"'{endpoint}' requires an owner, and several groups serve endpoints: add group: \"{routes[0].Group.Name}\".");
    }
}
