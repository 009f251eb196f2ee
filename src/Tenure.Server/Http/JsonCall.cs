using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Tenure.Server.Connections;
using Tenure.Server.Grpc;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Http;

/// <summary>A call with JSON messages. A single answer is the whole body. The answers of a stream have one line each.</summary>
internal sealed class JsonCall(HttpContext http, int mostBytes) : HttpCall(http.Features)
{
    private const string ContentType = "application/json";

    public override RequestStream<T> Requests<T>() => new JsonRequestStream<T>(http, Share, mostBytes);

    public override ResponseStream<T> Responses<T>()
    {
        http.Response.ContentType = ContentType;
        return new JsonResponseStream<T>(http);
    }

    public override ValueTask AnswerAsync(IMessage message) => new(http.AnswerAsync(StatusCodes.Status200OK, ContentType, JsonText.Of(message)));

    /// <exception cref="ClientGoneException">The client has lost its connection.</exception>
    public async Task EndAsync(GrpcStatus status)
    {
        if (http.RequestAborted.IsCancellationRequested || status == CallLifetime.Cancelled) throw new ClientGoneException();
        if (http.Response.HasStarted)
        {
            if (!status.IsOk) await http.Response.WriteAsync(JsonText.OfLateError(status), http.RequestAborted);
        }
        else if (!status.IsOk)
        {
            await http.AnswerAsync(JsonText.HttpStatus(status.Code), ContentType, JsonText.Of(status));
        }
    }
}
