using Microsoft.AspNetCore.Http;

namespace Tenure.AspNetCore;

/// <summary>Keeps other sites from using the dashboard's API, whatever the application's CORS policy allows.</summary>
internal static class SameOrigin
{
    /// <exception cref="RefusalException">The browser reports another origin.</exception>
    public static void Require(HttpRequest request)
    {
        if (IsCrossOrigin(request))
        {
            throw new RefusalException(
                StatusCodes.Status403Forbidden,
                "The request comes from another origin. Behind a proxy, use HTTPS or forward the Host header.");
        }
    }

    /// <summary>
    /// Whether a browser reports that another site has caused the request. This needs no token, and so no keys that the replicas share.
    /// Other programs send neither header.
    /// </summary>
    private static bool IsCrossOrigin(HttpRequest request)
    {
        // A link has no origin, and its site cannot read the response.
        string? origin = request.Headers.Origin;
        if (origin is null && HttpMethods.IsGet(request.Method)) return false;

        string? site = request.Headers["Sec-Fetch-Site"];
        if (site is not null) return site != "same-origin";

        // Without HTTPS, browsers send only the origin. Proxies often drop the port from the host.
        if (origin is null) return false;
        return !Uri.TryCreate(origin, UriKind.Absolute, out Uri? sender)
            || !sender.Host.Equals(request.Host.Host, StringComparison.OrdinalIgnoreCase)
            || sender.Port != (request.Host.Port ?? sender.Port);
    }
}
