using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;

namespace Tenure.Server.Http;

/// <summary>Serves HTTP/1.1: pages for probes and monitoring, and all methods with JSON messages.</summary>
internal sealed class HttpApplication(IReadOnlyDictionary<string, RequestDelegate> pages, JsonGateway gateway)
    : IHttpApplication<HttpContext>
{
    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception) =>
        RequestHeaders.Free(context.Features.GetRequiredFeature<IHttpRequestFeature>());

    public async Task ProcessRequestAsync(HttpContext context)
    {
        try
        {
            await RespondAsync(context);
        }
        catch (ClientGoneException)
        {
            context.Abort();
        }
    }

    private Task RespondAsync(HttpContext context)
    {
        string path = context.Request.Path.Value ?? "";
        if (pages.TryGetValue(path, out RequestDelegate? page))
            return HttpMethods.IsGet(context.Request.Method) ? page(context) : RefuseMethodAsync(context, HttpMethods.Get);
        if (gateway.Find(path) is { } method)
            return HttpMethods.IsPost(context.Request.Method)
                ? gateway.ServeAsync(context, method)
                : RefuseMethodAsync(context, HttpMethods.Post);
        return context.RespondNotFoundAsync();
    }

    private static Task RefuseMethodAsync(HttpContext context, string allowed)
    {
        context.Response.Headers.Allow = allowed;
        return context.RespondAsync(StatusCodes.Status405MethodNotAllowed, "text/plain; charset=utf-8", "Method Not Allowed\n");
    }
}
