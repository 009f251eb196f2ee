using System.Text;
using Microsoft.AspNetCore.Http;
using Tenure.Server.Connections;

namespace Tenure.Server.Http;

/// <summary>Sends answers that are text.</summary>
internal static class Answers
{
    public static Task AnswerNotFoundAsync(this HttpContext http) =>
        http.AnswerAsync(StatusCodes.Status404NotFound, "text/plain; charset=utf-8", "404 page not found\n");

    /// <summary>Sends a complete answer.</summary>
    public static Task AnswerAsync(this HttpContext http, int status, string contentType, string text)
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = contentType;
        http.Response.ContentLength = Encoding.UTF8.GetByteCount(text);
        return http.SendAsync(text, http.RequestAborted).AsTask();
    }

    /// <summary>Sends a part of an answer. Only its bytes wait for the client, and not the text.</summary>
    public static ValueTask SendAsync(this HttpContext http, string text, CancellationToken cancellation)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        return WaitingMessage.SentAsync(WaitingMessage.Count(http.Features, bytes.Length), http.Response.BodyWriter, bytes, cancellation);
    }
}
