using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Tenure.AspNetCore;

/// <summary>
/// Checks the token of a request before the endpoint handles it, and responds if a fence refuses the token.
/// </summary>
/// <param name="fence">Finds the fence for a request.</param>
/// <param name="key">Equal for endpoints with the same fence; null if only the request determines which fence it is.</param>
internal sealed class FencedEndpoint(Func<HttpContext, IFence> fence, object? key)
{
    private object? Key => key;

    /// <summary>
    /// Whether the endpoint's method changes nothing (RFC 9110, 9.2.1), so that everybody may call it.
    /// </summary>
    public static bool IsSafe(string? method) =>
        method is not null
        && (HttpMethods.IsGet(method) || HttpMethods.IsHead(method) || HttpMethods.IsOptions(method) || HttpMethods.IsTrace(method));

    /// <summary>Puts this fence in front of an endpoint. It replaces the fence of the endpoint's group.</summary>
    public void AddFence(EndpointBuilder endpoint)
    {
        bool isFenced = endpoint.Metadata.OfType<FencedEndpoint>().Any();
        endpoint.Metadata.Add(this);
        if (isFenced || endpoint.RequestDelegate is not { } handle) return;
        endpoint.RequestDelegate = context =>
            context.GetEndpoint()!.Metadata.GetRequiredMetadata<FencedEndpoint>().InvokeAsync(context, handle);
    }

    private async Task InvokeAsync(HttpContext context, RequestDelegate handle)
    {
        try
        {
            // Otherwise a cache could respond to the next leader, and the fence would not see its token (RFC 9110, 12.5.5).
            context.Response.Headers.Append(HeaderNames.Vary, FenceHeaders.Token);
            await CheckAndHandleAsync(context, handle);
        }
        catch (FenceException exception) when (!context.Response.HasStarted)
        {
            await RespondAsync(context, exception);
        }
    }

    private async Task CheckAndHandleAsync(HttpContext context, RequestDelegate handle)
    {
        bool isWrite = !IsSafe(context.Request.Method);
        StringValues header = context.Request.Headers[FenceHeaders.Token];
        if (header.Count == 0)
        {
            await (isWrite ? context.WriteProblemAsync(StatusCodes.Status428PreconditionRequired, Texts.Missing) : handle(context));
            return;
        }

        if (FenceHeaders.ReadToken(header) is not { } token)
        {
            await context.WriteProblemAsync(StatusCodes.Status400BadRequest, Texts.Unreadable);
            return;
        }

        await (isWrite
            ? fence(context).RaiseAsync(token, context.RequestAborted)
            : ArrivalCheck.RunAsync(context, fence(context), token, MayWrite));
        await handle(context);
        if (isWrite && context.Response.StatusCode < StatusCodes.Status400BadRequest) AcceptedRequests.Log(context.RequestServices, token);
    }

    /// <summary>Whether an endpoint accepts a method that is not safe, and may have the same fence as this one.</summary>
    private bool MayWrite(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<FencedEndpoint>() is { } other
        && (key is null || other.Key is null || key.Equals(other.Key))
        && (endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods is not { Count: > 0 } methods || !methods.All(IsSafe));

    private static Task RespondAsync(HttpContext context, FenceException exception)
    {
        context.RequestServices.GetRequiredService<ILogger<IFence>>().Failed(exception);
        // The endpoint may have begun a response of its own.
        context.Response.Clear();
        foreach ((string name, string value) in FenceHeaders.Describe(exception)) context.Response.Headers[name] = value;
        return exception is FenceRefusedException
            ? context.WriteProblemAsync(StatusCodes.Status412PreconditionFailed, exception.Message)
            : context.WriteProblemAsync(StatusCodes.Status503ServiceUnavailable, Texts.Unchecked);
    }
}
