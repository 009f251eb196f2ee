using System.Runtime.CompilerServices;
using Google.Protobuf;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>A method with one request and one response.</summary>
internal sealed class UnaryMethod<TRequest, TResponse>(
    string path,
    string? jsonPath,
    Func<TRequest, ServerCall, ValueTask<GrpcReply<TResponse>>> handler,
    bool isLasting = false) : GrpcMethod(path, jsonPath)
    where TRequest : class, IMessage<TRequest>, new()
    where TResponse : class, IMessage
{
    /// <summary>For a handler that needs nothing of its call but the token, as most do.</summary>
    [OverloadResolutionPriority(1)]
    public UnaryMethod(
        string path,
        string? jsonPath,
        Func<TRequest, CancellationToken, ValueTask<GrpcReply<TResponse>>> handler,
        bool isLasting = false)
        : this(path, jsonPath, (TRequest request, ServerCall call) => handler(request, call.Cancellation), isLasting)
    {
    }

    public override bool IsLasting => isLasting;

    public override bool IsStream => false;

    public override string Type => "unary";

    public override async ValueTask<GrpcStatus> RunAsync(ServerCall call)
    {
        Incoming<TRequest> incoming = await call.Requests<TRequest>().ReadOnlyMessageAsync(call.Cancellation);
        if (incoming.Message is null) return incoming.Refusal ?? GrpcStatus.Ok;

        GrpcReply<TResponse> reply = await handler(incoming.Message, call);
        if (reply.Value is null) return reply.Status;

        await call.RespondAsync(reply.Value);
        return GrpcStatus.Ok;
    }
}
