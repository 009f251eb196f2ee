using Grpc.Core;
using Grpc.Core.Interceptors;
using Tenure.AspNetCore;

namespace Tenure;

/// <summary>
/// Sends the leader's token with each gRPC call, as metadata. If the service's fence refuses the token, the call ends
/// with a <see cref="FenceRefusedException"/>. All leaderships can share one channel.
/// </summary>
/// <example>
/// <code>
/// var invoices = new Invoices.InvoicesClient(channel.Intercept(new FencingTokenInterceptor(leadership.Token)));
/// await invoices.AddAsync(draft, cancellationToken: lost);
/// </code>
/// </example>
public sealed class FencingTokenInterceptor : Interceptor
{
    private readonly FencingToken _token;
    private readonly string _text;

    /// <param name="token">The token of the leadership that makes the calls.</param>
    public FencingTokenInterceptor(FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(token);
        _token = token;
        _text = token.ToString();
    }

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        BlockingUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        try
        {
            return continuation(request, AddToken(context));
        }
        catch (RpcException exception) when (Refusal(exception) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        AsyncUnaryCall<TResponse> call = continuation(request, AddToken(context));
        return new(TranslateAsync(call.ResponseAsync), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context, AsyncClientStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        AsyncClientStreamingCall<TRequest, TResponse> call = continuation(AddToken(context));
        return new(
            new FencedRequests<TRequest>(call.RequestStream, this), TranslateAsync(call.ResponseAsync),
            call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        AsyncServerStreamingCall<TResponse> call = continuation(request, AddToken(context));
        return new(
            new FencedResponses<TResponse>(call.ResponseStream, this),
            call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context, AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        AsyncDuplexStreamingCall<TRequest, TResponse> call = continuation(AddToken(context));
        return new(
            new FencedRequests<TRequest>(call.RequestStream, this), new FencedResponses<TResponse>(call.ResponseStream, this),
            call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    /// <summary>
    /// Waits for a part of the call, and throws the fence's own exception if the fence refused the token.
    /// </summary>
    internal async Task<T> TranslateAsync<T>(Task<T> part)
    {
        CallerContext.Leave();
        try
        {
            return await part;
        }
        catch (RpcException exception) when (Refusal(exception) is { } refusal)
        {
            throw refusal;
        }
    }

    private FenceException? Refusal(RpcException exception) => FenceHeaders.ReadFailure(_token, exception.Trailers.Find);

    private ClientInterceptorContext<TRequest, TResponse> AddToken<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context)
        where TRequest : class
        where TResponse : class
    {
        // The caller may use the same metadata for several calls, so they stay as they are.
        Metadata headers = [.. context.Options.Headers ?? [], new(FenceHeaders.Token, _text)];
        return new(context.Method, context.Host, context.Options.WithHeaders(headers));
    }
}
