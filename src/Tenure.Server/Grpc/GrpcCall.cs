using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Tenure.Node.Tls;
using Tenure.Server.Connections;
using Tenure.Server.Http;
using Tenure.Server.Responses;
using Tenure.Server.Watches;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>
/// A gRPC call on top of Kestrel's request features. There is no HttpContext, no routing and no service scope, so a
/// call costs little more than Kestrel's own work.
/// </summary>
internal sealed class GrpcCall(IFeatureCollection features, GrpcTraffic traffic) : HttpCall(features)
{
    private static readonly StringValues OkText = "0";

    private readonly IHttpResponseFeature _response = features.GetRequiredFeature<IHttpResponseFeature>();

    public string Path => Request.Path;

    public string HttpMethod => Request.Method;

    public string? ContentType => Request.Headers.ContentType;

    public override string? CertifiedName => Features.Get<ITlsConnectionFeature>()?.ClientCertificate is { } certificate
        ? CommonName.Of(certificate)
        : null;

    /// <summary>Whether the connection uses TLS.</summary>
    public bool IsSecure => Features.Get<ITlsConnectionFeature>() is not null;

    public override RequestStream<T> Requests<T>() =>
        new GrpcRequestStream<T>(Features.GetRequiredFeature<IRequestBodyPipeFeature>().Reader, Features, Share, traffic);

    public override GrpcStatus? ReadTimeout(out TimeSpan? timeout)
    {
        timeout = null;
        if ((string?)Request.Headers.GrpcTimeout is not { } text) return null;
        if (!GrpcTimeout.TryRead(text, out TimeSpan parsed)) return new(GrpcStatusCode.Internal, $"malformed grpc-timeout: {text}");
        timeout = parsed;
        return null;
    }

    /// <summary>Responds to a request that is no gRPC call.</summary>
    public Task PassToAsync(HttpApplication pages) => pages.ProcessRequestAsync(pages.CreateContext(Features));

    public void Begin() => _response.Headers.ContentType = GrpcHeaders.ContentType;

    /// <summary>Responds to a client that does not use gRPC.</summary>
    public void RefuseHttp(int httpStatus) => _response.StatusCode = httpStatus;

    /// <summary>
    /// Ends the call with a status. If no message was sent, the status is part of the headers, so the response is a
    /// single frame. Otherwise it is in the trailers after the messages.
    /// </summary>
    public void End(GrpcStatus status)
    {
        IHeaderDictionary target = status.IsOk || _response.HasStarted || IsInsideMessage || HasBuffered
            ? Features.GetRequiredFeature<IHttpResponseTrailersFeature>().Trailers
            : _response.Headers;
        target.GrpcStatus = status.IsOk ? OkText : ((int)status.Code).ToString();
        if (status.Message.Length > 0) target.GrpcMessage = GrpcMessageText.Encode(status.Message);
    }

    protected override void Write(IMessage message, int length, bool isOnly)
    {
        if (message is LazyMessage)
        {
            _ = WriteInSteps(message, length, isOnly).Sum();
            return;
        }

        // Protobuf never says how much it will write, so it would get only small blocks.
        if (length >= BlockPool.LargeBytes) _ = Body.GetSpan(BlockPool.LargeBytes);
        if (message is ShortWatchResponse events) events.WriteFrame(Body);
        else GrpcFrame.Write(Body, message, length);
        traffic.AddSent(length);
    }

    protected override IEnumerable<int> WriteInSteps(IMessage message, int length, bool isOnly)
    {
        GrpcFrame.WritePrefix(Body, length);
        traffic.AddSent(length);
        foreach (int step in ProtobufSteps.Write(Body, message)) yield return step;
    }
}
