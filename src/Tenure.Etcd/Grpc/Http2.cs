using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Tenure.Wire.Etcd;

namespace Tenure.Etcd.Grpc;

/// <summary>The parts of HTTP/2 (RFC 9113) and HPACK (RFC 7541) that our own minimal clients share.</summary>
internal static class Http2
{
    public const int FrameHeaderLength = 9;

    /// <summary>The protocol's default, which we never raise.</summary>
    public const int MaxFrameLength = 16_384;

    public const byte EndStream = 1;
    public const byte Ack = 1;
    public const byte EndHeaders = 4;
    public const byte Padded = 8;

    public enum FrameType : byte
    {
        Data = 0,
        Headers = 1,
        Reset = 3,
        Settings = 4,
        Ping = 6,
        GoAway = 7,
        WindowUpdate = 8,
    }

    public static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    /// <param name="stream">The call's number; 0 for the connection's own frames.</param>
    public static void WriteFrame(IBufferWriter<byte> output, FrameType type, byte flags, int stream, ReadOnlySpan<byte> payload)
    {
        Span<byte> frame = output.GetSpan(FrameHeaderLength + payload.Length);
        BinaryPrimitives.WriteInt32BigEndian(frame, (payload.Length << 8) | (byte)type);
        frame[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(frame[5..], stream);
        payload.CopyTo(frame[FrameHeaderLength..]);
        output.Advance(FrameHeaderLength + payload.Length);
    }

    /// <summary>The header fields of a gRPC call.</summary>
    public static (string Name, string Value)[] Fields(Uri endpoint, string path, string? token) =>
    [
        (":method", "POST"),
        (":scheme", endpoint.Scheme),
        (":path", path),
        (":authority", endpoint.Authority),
        ("content-type", "application/grpc"),
        ("te", "trailers"),
        .. string.IsNullOrEmpty(token) ? [] : new[] { (EtcdMetadata.Token, token) },
    ];

    /// <summary>Encodes literal fields (RFC 7541, 6.2).</summary>
    /// <param name="areIndexed">Whether the server adds them to its table.</param>
    public static byte[] Encode((string Name, string Value)[] fields, bool areIndexed) =>
        [.. fields.SelectMany(field => (byte[])[(byte)(areIndexed ? 0x40 : 0), .. Literal(field.Name), .. Literal(field.Value)])];

    /// <summary>A string without Huffman coding, after its length with a prefix of 7 bits (RFC 7541, 5.1 and 5.2).</summary>
    private static byte[] Literal(string text)
    {
        const int More = 128;
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        List<byte> length = [(byte)Math.Min(bytes.Length, More - 1)];
        for (int rest = bytes.Length - (More - 1); rest >= 0; rest = rest < More ? -1 : rest / More)
            length.Add((byte)(rest < More ? rest : (rest % More) + More));
        return [.. length, .. bytes];
    }
}
