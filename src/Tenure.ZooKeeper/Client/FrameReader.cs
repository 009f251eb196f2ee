using System.Buffers.Binary;

namespace Tenure.ZooKeeper.Client;

/// <summary>Reads the frames that a server sends.</summary>
internal static class FrameReader
{
    /// <summary>
    /// The longest accepted frame, far above what an election needs. If the first frame is longer, the server is not
    /// ZooKeeper.
    /// </summary>
    private const int MaxLength = 4 << 20;

    /// <exception cref="InvalidDataException">The bytes are not a frame.</exception>
    /// <exception cref="EndOfStreamException">The server closed the connection.</exception>
    public static async Task<JuteReader> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        byte[] prefix = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(prefix, cancellationToken);
        int length = BinaryPrimitives.ReadInt32BigEndian(prefix);
        if (length is < 0 or > MaxLength)
            throw new InvalidDataException(
                $"a frame has {length} bytes, but at most {MaxLength} are allowed; the server is probably not ZooKeeper");
        byte[] frame = new byte[length];
        await stream.ReadExactlyAsync(frame, cancellationToken);
        return new JuteReader(frame);
    }
}
