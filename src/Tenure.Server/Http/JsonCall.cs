using System.Buffers;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Tenure.Server.Connections;
using Tenure.Server.Grpc;
using Tenure.Server.Responses;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Http;

/// <summary>A call with JSON messages. A single response is the whole body. The responses of a stream have one line each.</summary>
internal sealed class JsonCall(HttpContext http, int maxBytes) : HttpCall(http.Features)
{
    private const string ContentType = "application/json";

    /// <summary>Base64 needs a third more, and names need space too.</summary>
    protected override int Expansion => 2;

    public override RequestStream<T> Requests<T>() => new JsonRequestStream<T>(http, Share, maxBytes);

    public override ResponseStream<T> Responses<T>()
    {
        http.Response.ContentType = ContentType;
        return base.Responses<T>();
    }

    /// <summary>As in etcd's gateway, and unlike in gRPC, zero means that there is no deadline.</summary>
    public override GrpcStatus? ReadTimeout(out TimeSpan? timeout)
    {
        timeout = null;
        if (Request.Headers.GrpcTimeout is not [{ Length: > 0 } text, ..]) return null;
        if (!GrpcTimeout.TryReadOfGateway(text, out TimeSpan parsed))
        {
            return new(
                GrpcStatusCode.InvalidArgument,
                $"invalid grpc-timeout: {text}; it must be a whole number and one of the units H, M, S, m, u and n, such as 500m");
        }

        if (parsed > TimeSpan.Zero) timeout = parsed;
        return parsed < TimeSpan.Zero ? CallLifetime.DeadlineExceeded : null;
    }

    /// <exception cref="ClientGoneException">The client has lost its connection.</exception>
    public async Task EndAsync(GrpcStatus status)
    {
        // Only a broken connection can signal to the client that the text of a message is incomplete.
        if (http.RequestAborted.IsCancellationRequested || status == CallLifetime.Cancelled || IsInsideMessage)
            throw new ClientGoneException();
        if (http.Response.HasStarted || HasBuffered)
        {
            if (!status.IsOk) await http.Response.WriteAsync(JsonText.OfLateError(status), http.RequestAborted);
        }
        else if (!status.IsOk)
        {
            await http.RespondAsync(JsonText.HttpStatus(status.Code), ContentType, JsonText.Of(status));
        }
    }

    protected override string? Metadata(string name) => base.Metadata(name) ?? base.Metadata(EtcdMetadata.GatewayPrefix + name);

    protected override void Write(IMessage message, int length, bool isOnly)
    {
        ArrayBufferWriter<byte> text = new(512 + (Expansion * length));
        _ = WriteText(text, message, isOnly).Sum();
        if (isOnly) (http.Response.ContentType, http.Response.ContentLength) = (ContentType, text.WrittenCount);
        Start();
        Body.Write(text.WrittenSpan);
    }

    protected override IEnumerable<int> WriteInSteps(IMessage message, int length, bool isOnly)
    {
        if (isOnly) http.Response.ContentType = ContentType;
        Start();
        foreach (int step in WriteText(Body, message, isOnly)) yield return step;
    }

    /// <summary>
    /// Fixes the headers. Until then, Kestrel's HTTP/1.1 cannot take more than one block of the body. It never has to
    /// wait, because nobody has registered for this event.
    /// </summary>
    private void Start() => http.Response.StartAsync().GetAwaiter().GetResult();

    /// <summary>A message of a stream is a line, in which the message is the field `result`.</summary>
    private static IEnumerable<int> WriteText(IBufferWriter<byte> output, IMessage message, bool isOnly)
    {
        if (!isOnly) output.Write("{\"result\":"u8);
        foreach (int step in JsonSteps.Write(output, message)) yield return step;
        if (!isOnly) output.Write("}\n"u8);
    }
}
