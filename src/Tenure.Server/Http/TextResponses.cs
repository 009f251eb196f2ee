using System.Text;
using Microsoft.AspNetCore.Http;
using Tenure.Server.Connections;

namespace Tenure.Server.Http;

/// <summary>Sends responses that are text.</summary>
internal static class TextResponses
{
    public static Task RespondNotFoundAsync(this HttpContext http) =>
        http.RespondAsync(StatusCodes.Status404NotFound, "text/plain; charset=utf-8", "404 page not found\n");

    /// <summary>Sends a complete response.</summary>
    public static Task RespondAsync(this HttpContext http, int status, string contentType, string text)
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = contentType;
        // Only the bytes wait for the client, and not the text.
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        http.Response.ContentLength = bytes.Length;
        return WaitingMessage.SentAsync(
            WaitingMessage.Count(http.Features, bytes.Length),
            http.Response.BodyWriter,
            bytes,
            http.RequestAborted).AsTask();
    }
}
