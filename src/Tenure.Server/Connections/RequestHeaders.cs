using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Tenure.Server.Connections;

/// <summary>Measures and frees the memory of a request's headers.</summary>
internal static class RequestHeaders
{
    /// <summary>Kestrel has them as strings, with two bytes for a character. It has the path twice: as sent, and in parts.</summary>
    public static long SizeOf(IHttpRequestFeature request)
    {
        long length = 2L * request.RawTarget.Length;
        foreach ((string name, StringValues values) in request.Headers)
            foreach (string? value in values) length += name.Length + (value?.Length ?? 0);
        return 2 * length;
    }

    /// <summary>
    /// Frees the large headers of a finished request. Kestrel would keep them for up to a hundred later requests on each
    /// connection, and nobody counts them there.
    /// </summary>
    /// <param name="size">Their <see cref="SizeOf">size</see>, if the caller knows it.</param>
    public static void Free(IHttpRequestFeature request, long? size = null)
    {
        if ((size ?? SizeOf(request)) <= CallShare.Usual) return;
        // Clear() would keep the values of well-known headers.
        foreach (string name in request.Headers.Keys.ToArray()) request.Headers.Remove(name);
        request.RawTarget = request.Path = request.QueryString = "";
    }
}
