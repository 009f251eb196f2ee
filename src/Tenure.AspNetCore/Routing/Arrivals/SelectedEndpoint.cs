using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace Tenure.AspNetCore;

/// <summary>
/// Holds a request's endpoint. A rewriter replaces it before it has run, and an error page afterwards. ASP.NET Core does not
/// say which has happened, so that is known only for a routed endpoint.
/// </summary>
internal sealed class SelectedEndpoint(HttpRequest request) : IEndpointFeature
{
    private bool _mayHaveEffect;

    /// <summary>Whether an earlier endpoint may have had an effect, which the client's path would repeat on the receiver.</summary>
    public bool FollowsEffect { get; private set; }

    public Endpoint? Endpoint
    {
        get;
        set
        {
            if (field == value) return;
            FollowsEffect |= _mayHaveEffect;
            _mayHaveEffect = !IsUnmatched(value) && !IsRouted(value) && !IsSafe;
            field = value;
        }
    }

    private bool IsSafe => request.Method is "GET" or "HEAD" or "OPTIONS" or "TRACE";

    /// <summary>A path without a route has no endpoint, a fallback, or one that responds with 405.</summary>
    /// <remarks>With the generator of request delegates, as for native AOT, a fallback lacks its order.</remarks>
    public static bool IsUnmatched(Endpoint? endpoint) => endpoint is not RouteEndpoint route
        || route.Order == int.MaxValue
        || route.RoutePattern.RawText == FallbackEndpointRouteBuilderExtensions.DefaultPattern;

    public static bool IsRouted(Endpoint? endpoint) => endpoint?.Metadata.GetMetadata<RoutedEndpoint>() is not null;

    /// <summary>Call it when a routed endpoint is invoked.</summary>
    public void Invoked() => _mayHaveEffect = true;
}
