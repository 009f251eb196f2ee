using Grpc.AspNetCore.Server;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tenure.AspNetCore;

namespace Tenure;

/// <summary>
/// Refuses gRPC calls of a former leader with the status FAILED_PRECONDITION, so that nobody tries again. The fence
/// checks the token of a call when the call arrives. The method itself takes the token with
/// <see cref="FencingTokenServerCallContextExtensions.GetFencingToken"/>, and gives it to the fence where its change is
/// stored. If that fence throws a <see cref="FenceRefusedException"/>, the client gets the same status.
/// </summary>
/// <remarks>
/// If any method requires authorization, only a caller who is authorized for such a method raises the fence. Health
/// checks and reflection never reach the fence.
/// </remarks>
/// <param name="services">Where the <see cref="IFence"/> is.</param>
/// <param name="serviceKey">The key of the fence in the services; null for the one without a key.</param>
/// <example>
/// <code>
/// builder.Services.AddGrpc(options => options.Interceptors.Add&lt;FenceInterceptor&gt;());
/// </code>
/// </example>
public sealed class FenceInterceptor(IServiceProvider services, object? serviceKey = null) : Interceptor
{
    /// <inheritdoc/>
    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) =>
        RunFencedAsync(context, () => continuation(request, context));

    /// <inheritdoc/>
    public override Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation) =>
        RunFencedAsync(context, () => continuation(requestStream, context));

    /// <inheritdoc/>
    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) =>
        RunFencedAsync(context, () => DoneAsync(continuation(request, responseStream, context)));

    /// <inheritdoc/>
    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        RunFencedAsync(context, () => DoneAsync(continuation(requestStream, responseStream, context)));

    private static async Task<bool> DoneAsync(Task call)
    {
        await call;
        return true;
    }

    /// <summary>Whether the method is one of gRPC's own, such as <c>/grpc.health.v1.Health/Check</c>.</summary>
    private static bool IsStandard(string method) =>
        method.StartsWith("/grpc.health.", StringComparison.Ordinal) || method.StartsWith("/grpc.reflection.", StringComparison.Ordinal);

    /// <summary>
    /// Whether the endpoint is one of the application's gRPC methods. Each counts, because gRPC does not say which of them write.
    /// </summary>
    private static bool MayWrite(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is { Method.FullName: var method } && !IsStandard(method);

    private async Task<T> RunFencedAsync<T>(ServerCallContext context, Func<Task<T>> handle)
    {
        try
        {
            if (context.RequestHeaders.Find(FenceHeaders.Token) is null || IsStandard(context.Method)) return await handle();

            FencingToken token = context.GetFencingToken();
            await ArrivalCheck.RunAsync(context.GetHttpContext(), services.GetRequiredKeyedService<IFence>(serviceKey), token, MayWrite);
            T result = await handle();
            if (context.Status.StatusCode == StatusCode.OK) AcceptedRequests.Log(services, token);
            return result;
        }
        catch (FenceException exception)
        {
            services.GetRequiredService<ILogger<IFence>>().Failed(exception);
            throw Translate(exception);
        }
    }

    private static RpcException Translate(FenceException exception)
    {
        Metadata trailers = [];
        foreach ((string name, string value) in FenceHeaders.Describe(exception)) trailers.Add(name, value);
        Status status = exception is FenceRefusedException
            ? new(StatusCode.FailedPrecondition, exception.Message)
            : new(StatusCode.Unavailable, Texts.Unchecked);
        return new RpcException(status, trailers);
    }
}
