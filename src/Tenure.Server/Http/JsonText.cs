using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Http;

/// <summary>
/// Messages and errors in the JSON format of etcd's gateway. Names are as in the protocol's files, 64-bit numbers are
/// strings, bytes are in base64, and zero values are missing.
/// </summary>
internal static class JsonText
{
    private const int DigitsOfDouble = 15;

    /// <summary>This encoder does not change the characters of base64. The output never becomes part of a web page.</summary>
    public static readonly JavaScriptEncoder Plain = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;

    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    /// <exception cref="InvalidProtocolBufferException">The text is not such a message.</exception>
    /// <exception cref="InvalidJsonException">The text is not JSON.</exception>
    public static T Parse<T>(ReadOnlySequence<byte> text)
        where T : IMessage, new() => Parser.Parse<T>(WithExactNumbers(text));

    /// <summary>
    /// Writes an error that is the whole response. It contains the text twice, for clients of the old and the new
    /// gateway.
    /// </summary>
    public static string Of(GrpcStatus status)
    {
        string text = Quoted(status.Message);
        return $$"""{"error":{{text}},"message":{{text}},"code":{{(int)status.Code}}}""";
    }

    /// <summary>Writes an error that follows after responses. It contains the code twice, for the same clients.</summary>
    public static string OfLateError(GrpcStatus status)
    {
        (int code, int http, string text) = ((int)status.Code, HttpStatus(status.Code), Quoted(status.Message));
        return $$$"""{"error":{"grpc_code":{{{code}}},"http_code":{{{http}}},"message":{{{text}}},"code":{{{code}}}}}""" + "\n";
    }

    public static int HttpStatus(GrpcStatusCode code) => code switch
    {
        GrpcStatusCode.Ok => StatusCodes.Status200OK,
        GrpcStatusCode.Cancelled => StatusCodes.Status408RequestTimeout,
        GrpcStatusCode.InvalidArgument or GrpcStatusCode.OutOfRange => StatusCodes.Status400BadRequest,
        GrpcStatusCode.FailedPrecondition => StatusCodes.Status412PreconditionFailed,
        GrpcStatusCode.DeadlineExceeded => StatusCodes.Status504GatewayTimeout,
        GrpcStatusCode.NotFound => StatusCodes.Status404NotFound,
        GrpcStatusCode.AlreadyExists or GrpcStatusCode.Aborted => StatusCodes.Status409Conflict,
        GrpcStatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        GrpcStatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        GrpcStatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        GrpcStatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        GrpcStatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };

    /// <summary>Puts long numbers in quotes. The parser would read them as doubles, and round the id of a lease.</summary>
    private static string WithExactNumbers(ReadOnlySequence<byte> json)
    {
        StringBuilder text = new();
        long copied = 0;
        for (Utf8JsonReader reader = new(json); reader.Read();)
        {
            if (reader.TokenType != JsonTokenType.Number || reader.BytesConsumed - reader.TokenStartIndex <= DigitsOfDouble) continue;
            CopyUpTo(reader.TokenStartIndex).Append('"');
            CopyUpTo(reader.BytesConsumed).Append('"');
        }

        return copied == 0 ? Encoding.UTF8.GetString(json) : CopyUpTo(copied + json.Length).ToString();

        StringBuilder CopyUpTo(long end)
        {
            ReadOnlySequence<byte> part = json.Slice(0, end - copied);
            (json, copied) = (json.Slice(part.End), end);
            return text.Append(Encoding.UTF8.GetString(part));
        }
    }

    private static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text, Plain)}\"";
}
