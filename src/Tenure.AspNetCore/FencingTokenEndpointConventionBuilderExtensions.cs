using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Tenure;
using Tenure.AspNetCore;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Puts a fence in front of endpoints.</summary>
public static class FencingTokenEndpointConventionBuilderExtensions
{
    /// <summary>
    /// Refuses requests of a former leader. A request needs the leader's token in the header <c>Fencing-Token</c>. Only
    /// GET, HEAD, OPTIONS and TRACE may come without, because they change nothing. With a token, they raise the fence
    /// only if the caller is authorized for an endpoint that writes.
    /// </summary>
    /// <remarks>
    /// The fence checks the token when the request arrives. A newer leader may begin after that, while the request is
    /// under way. So the endpoint also has to give the token to the fence where its change is stored. If that fence
    /// throws a <see cref="FenceRefusedException"/>, the client gets the same response.
    /// </remarks>
    /// <param name="endpoints">An endpoint, a group of endpoints, or all controllers.</param>
    /// <param name="serviceKey">The key of the <see cref="IFence"/> in the services; null for the one without a key.
    /// All servers behind a load balancer need a fence with the same store.</param>
    /// <example>
    /// <code>
    /// app.MapPut("/report", ([FromHeader(Name = FencingToken.HeaderName)] FencingToken token, FencedDirectory reports) =>
    ///     reports.WriteAsync("today.txt", "done"u8.ToArray(), token)).RequireFencingToken();
    /// </code>
    /// </example>
    public static TBuilder RequireFencingToken<TBuilder>(this TBuilder endpoints, object? serviceKey = null)
        where TBuilder : IEndpointConventionBuilder =>
        AddFence(endpoints, new FencedEndpoint(
            context => context.RequestServices.GetRequiredKeyedService<IFence>(serviceKey), serviceKey ?? typeof(IFence)));

    /// <inheritdoc cref="RequireFencingToken{TBuilder}(TBuilder, object?)"/>
    /// <param name="fence">Finds the fence for a request, where an endpoint serves the leaders of several elections.
    /// </param>
    public static TBuilder RequireFencingToken<TBuilder>(this TBuilder endpoints, Func<HttpContext, IFence> fence)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(fence);
        return AddFence(endpoints, new FencedEndpoint(fence, key: null));
    }

    private static TBuilder AddFence<TBuilder>(TBuilder endpoints, FencedEndpoint fenced)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Add(fenced.AddFence);
        EndpointDescription.AddTo(endpoints);
        return endpoints;
    }
}
