using System.Buffers;
using System.Buffers.Binary;
using System.Net.Security;
using Google.Protobuf;
using Tenure.Connections;
using Tenure.Wire.Etcd;
using static Tenure.Etcd.Grpc.Http2;

namespace Tenure.Etcd.Grpc;

/// <summary>
/// One gRPC call with one small request and one small response, on an HTTP/2 connection of its own and with blocking
/// I/O (RFC 9113). It serves the <see cref="StarvationFallback"/>. It does not decode the response's headers: a call
/// that ends without a message has failed, and the usual client reports why.
/// </summary>
internal static class BlockingCall
{
    private const int MessagePrefixLength = 5;

    /// <summary>Returns the response's message, or null if the server ended the call without one.</summary>
    public static byte[]? Send(
        Uri endpoint,
        HostAddresses addresses,
        SslClientAuthenticationOptions? security,
        string path,
        IMessage request,
        string? token,
        CancellationToken cancellationToken)
    {
        using BlockingConnection connection = new(BlockingConnection.EndPointOf(endpoint), cancellationToken, addresses);
        if (endpoint.Scheme == Uri.UriSchemeHttps)
            connection.Secure(security ?? Tls.Options(trusted: null, own: null), endpoint.IdnHost, SslApplicationProtocol.Http2);

        byte[] message = [0, 0, 0, 0, 0, .. request.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), message.Length - MessagePrefixLength);
        // etcd's proxy ends a stream without further requests, even if it has not responded yet.
        bool staysOpen = path == EtcdMethods.LeaseKeepAlive;
        connection.Stream.Write(
        [
            .. Preface,
            .. Frame(FrameType.Settings, 0, []),
            .. Frame(FrameType.Headers, EndHeaders, Encode(Fields(endpoint, path, token), areIndexed: false)),
            .. Frame(FrameType.Data, staysOpen ? default : EndStream, message),
        ]);
        return ReadResponse(connection.Stream, staysOpen);
    }

    /// <summary>Reads to the call's end, because for the server a call that the client abandons has failed.</summary>
    private static byte[]? ReadResponse(Stream stream, bool isOpen)
    {
        byte[] data = [];
        while (true)
        {
            (FrameType type, byte flags, byte[] payload) = ReadFrame(stream);
            if (type == FrameType.Settings && flags != Ack) stream.Write(Frame(type, Ack, []));
            if (type == FrameType.Ping && flags != Ack) stream.Write(Frame(type, Ack, payload));
            if (type == FrameType.Data) data = [.. data, .. (flags & Padded) == 0 ? payload : payload[1..^payload[0]]];
            if (data.Length > MaxFrameLength) throw new InvalidDataException("The response is too long.");

            bool hasMessage = data is [0, _, _, _, _, ..]
                && BinaryPrimitives.ReadInt32BigEndian(data.AsSpan(1)) == data.Length - MessagePrefixLength;
            if (type == FrameType.Reset || (type is FrameType.Data or FrameType.Headers && (flags & EndStream) != 0))
                return hasMessage ? data[MessagePrefixLength..] : null;
            if (!hasMessage || !isOpen) continue;
            stream.Write(Frame(FrameType.Data, EndStream, []));
            isOpen = false;
        }
    }

    private static (FrameType Type, byte Flags, byte[] Payload) ReadFrame(Stream stream)
    {
        Span<byte> header = stackalloc byte[FrameHeaderLength];
        stream.ReadExactly(header);
        uint length = BinaryPrimitives.ReadUInt32BigEndian(header) >> 8;
        byte[] payload = length <= MaxFrameLength ? new byte[length] : throw new InvalidDataException("The response is not HTTP/2.");
        stream.ReadExactly(payload);
        return ((FrameType)header[3], header[4], payload);
    }

    /// <summary>The call is stream 1, and the connection's own frames are stream 0.</summary>
    private static byte[] Frame(FrameType type, byte flags, byte[] payload)
    {
        ArrayBufferWriter<byte> frame = new();
        WriteFrame(frame, type, flags, type is FrameType.Data or FrameType.Headers ? 1 : 0, payload);
        return frame.WrittenSpan.ToArray();
    }
}
