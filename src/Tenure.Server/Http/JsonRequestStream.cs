using System.Buffers;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Tenure.Server.Connections;
using Tenure.Server.Grpc;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Http;

/// <summary>
/// Reads messages as JSON objects, one after another. If a method needs one message and the body is empty, the message
/// is empty.
/// </summary>
/// <param name="maxBytes">The largest message, as gRPC would send it.</param>
internal sealed class JsonRequestStream<T>(HttpContext http, CallShare share, int maxBytes)
    : BodyRequestStream<T>(http.Request.BodyReader, http.Features, share)
    where T : class, IMessage<T>, new()
{
    /// <summary>The parser needs about ten times the length of the text.</summary>
    protected override long MaxInlineLength => 128 << 10;

    protected override long MaxLengthWithoutTurn => WaitingMessage.Small;

    protected override Incoming<T> Missing => new(new T(), null);

    protected override GrpcStatus Surplus => new(GrpcStatusCode.InvalidArgument, "the request has more than one message");

    /// <summary>In base64, bytes need a third more space, and names and quotes need space, too.</summary>
    private int MaxTextLength => 2 * maxBytes;

    protected override Incoming<T>? Take(ref ReadOnlySequence<byte> buffer, bool isAll)
    {
        try
        {
            Utf8JsonReader reader = new(buffer, isAll, new JsonReaderState(new JsonReaderOptions { AllowMultipleValues = true }));
            for (int objects = 0; reader.Read();)
            {
                bool opens = reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
                if (opens && ++objects > MessageShape.MaxParts) throw new JsonException($"it has more than {MessageShape.MaxParts} parts");
                if (opens || reader.CurrentDepth > 0) continue;
                ReadOnlySequence<byte> text = buffer.Slice(0, reader.Position);
                buffer = buffer.Slice(reader.Position);
                return Parse(text) with { Parts = objects };
            }

            if (isAll) return Incoming<T>.End;
            // The line feed after a message is not the beginning of the next one, which may come hours later.
            if (reader.TokenType == JsonTokenType.None) buffer = buffer.Slice(reader.BytesConsumed);
            return buffer.Length > MaxTextLength ? new Incoming<T>(null, TooLong(buffer.Length, MaxTextLength)) : null;
        }
        catch (JsonException exception)
        {
            return Garbage(exception);
        }
    }

    private Incoming<T> Parse(ReadOnlySequence<byte> text)
    {
        try
        {
            T message = JsonText.Parse<T>(text);
            int length = message.CalculateSize();
            return length > maxBytes ? new(null, TooLong(length, maxBytes)) : new(message, null);
        }
        catch (Exception exception) when (exception is IOException or FormatException or OverflowException)
        {
            return Garbage(exception);
        }
    }

    private static Incoming<T> Garbage(Exception garbage) =>
        new(null, new(GrpcStatusCode.InvalidArgument, $"the request is not a valid {new T().Descriptor.Name} in JSON: {garbage.Message}"));

    private static GrpcStatus TooLong(long length, int max) =>
        new(GrpcStatusCode.ResourceExhausted, $"received message larger than max ({length} vs. {max})");
}
