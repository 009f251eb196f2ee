using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;

namespace Tenure.Wire.Grpc;

/// <summary>The result of an attempt to read a frame.</summary>
internal enum FrameRead
{
    /// <summary>The frame is incomplete. Nothing was consumed, and more bytes are needed.</summary>
    Incomplete,

    /// <summary>A complete message was consumed.</summary>
    Message,

    /// <summary>The frame is not valid, so nothing after it can be read. The call ends.</summary>
    Refused,
}

/// <summary>
/// A message on a gRPC stream: one byte that says whether it is compressed, its length as four bytes in network order,
/// and the message. We neither send nor accept compressed messages.
/// </summary>
internal static class GrpcFrame
{
    public const int PrefixLength = 5;

    /// <summary>A longer message would waste much of a block if it had to be in one piece.</summary>
    private const int MaxShortLength = 512;

    /// <summary>
    /// Takes one frame off the front of <paramref name="buffer"/>. If the prefix names a length above
    /// <paramref name="maxMessageLength"/>, the frame is refused at once. So a peer cannot make us buffer a message that we
    /// will refuse.
    /// </summary>
    public static FrameRead TryRead(
        ref ReadOnlySequence<byte> buffer,
        int maxMessageLength,
        out ReadOnlySequence<byte> message,
        out GrpcStatus refusal)
    {
        message = default;
        refusal = GrpcStatus.Ok;
        if (buffer.Length < PrefixLength) return FrameRead.Incomplete;

        Span<byte> prefix = stackalloc byte[PrefixLength];
        buffer.Slice(0, PrefixLength).CopyTo(prefix);
        uint length = BinaryPrimitives.ReadUInt32BigEndian(prefix[1..]);
        if (Refuse(prefix[0], length, maxMessageLength) is { } reason)
        {
            refusal = reason;
            return FrameRead.Refused;
        }

        if (buffer.Length - PrefixLength < length) return FrameRead.Incomplete;

        message = buffer.Slice(PrefixLength, length);
        buffer = buffer.Slice(message.End);
        return FrameRead.Message;
    }

    /// <summary>Writes a frame. A caller that knows the length of the message saves its calculation.</summary>
    public static void Write(IBufferWriter<byte> writer, IMessage message, int? length = null)
    {
        int size = length ?? message.CalculateSize();
        if (size > MaxShortLength)
        {
            WritePrefix(writer, size);
            message.WriteTo(writer);
            return;
        }

        // Kestrel takes locks for each use of its buffer, which cost more than writing a short message.
        Span<byte> frame = writer.GetSpan(PrefixLength + size);
        EncodePrefix(frame, size);
        message.WriteTo(frame.Slice(PrefixLength, size));
        writer.Advance(PrefixLength + size);
    }

    /// <summary>Begins a frame. The caller writes the message.</summary>
    public static void WritePrefix(IBufferWriter<byte> writer, int length)
    {
        EncodePrefix(writer.GetSpan(PrefixLength), length);
        writer.Advance(PrefixLength);
    }

    public static void EncodePrefix(Span<byte> prefix, int length)
    {
        prefix[0] = 0;
        BinaryPrimitives.WriteUInt32BigEndian(prefix[1..], (uint)length);
    }

    private static GrpcStatus? Refuse(byte compressed, uint length, int maxMessageLength) =>
        compressed switch
        {
            > 1 => new(GrpcStatusCode.Internal, $"grpc: the compressed flag of a message is {compressed}, not 0 or 1"),
            1 => new(GrpcStatusCode.Unimplemented, "grpc: compressed messages are not supported"),
            _ when length > (uint)maxMessageLength => new(
                GrpcStatusCode.ResourceExhausted,
                $"grpc: received message larger than max ({length} vs. {maxMessageLength})"),
            _ => null,
        };
}
