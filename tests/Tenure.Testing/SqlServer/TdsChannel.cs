using System.Buffers.Binary;

namespace Tenure.Testing;

/// <summary>
/// The packets of one connection ([MS-TDS] 2.2.3). With MARS, each packet after the login is inside a frame that names a
/// logical session ([MC-SMP] 2.2).
/// </summary>
internal sealed class TdsChannel(Stream stream)
{
    private const int PacketHeader = 8, FrameHeader = 16;
    private const byte TabularResult = 4, PreLogin = 18, EndOfMessage = 1, FrameMarker = 0x53, DataFrame = 8;

    /// <summary>How many frames a client may send on a session. No test gets near it, so there is no flow control.</summary>
    private const int Window = 1_000_000;

    private readonly Dictionary<ushort, int> _framesSent = [];
    private ushort? _session;
    private bool _hasBegun;

    public async Task<TdsRequest> ReceiveAsync(CancellationToken cancellationToken)
    {
        MemoryStream message = new();
        while (true)
        {
            byte[] header = await ReadAsync(PacketHeader, cancellationToken);

            // A client of another test may still look for a server that had this port.
            if (!_hasBegun && header[0] != PreLogin) throw new IOException("The client speaks another protocol.");
            _hasBegun = true;
            if (header[0] == FrameMarker)
            {
                _session = BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(2));
                await ReadAsync(FrameHeader - PacketHeader, cancellationToken);
                continue;
            }

            message.Write(await ReadAsync(BinaryPrimitives.ReadUInt16BigEndian(header.AsSpan(2)) - PacketHeader, cancellationToken));
            if ((header[1] & EndOfMessage) != 0) return TdsRequest.Parse(header[0], message.ToArray());
        }
    }

    /// <summary>Responds to the last request, in one packet.</summary>
    public async Task SendAsync(byte[] response, CancellationToken cancellationToken)
    {
        MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        int length = PacketHeader + response.Length;
        if (_session is { } session)
        {
            writer.Write([FrameMarker, DataFrame]);
            writer.Write(session);
            writer.Write(FrameHeader + length);
            writer.Write(_framesSent[session] = _framesSent.GetValueOrDefault(session) + 1);
            writer.Write(Window);
        }

        writer.Write([TabularResult, EndOfMessage]);
        writer.Write(BinaryPrimitives.ReverseEndianness((ushort)length));
        writer.Write(0); // The client ignores the process, the packet's number and the window.
        writer.Write(response);
        await stream.WriteAsync(bytes.ToArray(), cancellationToken);
    }

    private async Task<byte[]> ReadAsync(int count, CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[count];
        await stream.ReadExactlyAsync(bytes, cancellationToken);
        return bytes;
    }
}
