namespace Tenure.Node.Snapshots;

/// <summary>Reads the pieces of a file one after another. After a fault, and at the end, it returns nothing more.</summary>
/// <param name="read">Fills a buffer from an offset. Each call continues where the previous one ended.</param>
/// <param name="length">Where the last piece ends; null if only the piece itself says so.</param>
internal sealed class PieceReader(Action<long, Span<byte>> read, long? length)
{
    private readonly byte[] _header = new byte[SnapshotChunk.HeaderSize];

    /// <summary>One buffer for all pieces. Garbage between the values of a store that fills the heap would fragment it.</summary>
    private byte[] _buffer = [];

    private long _at = SnapshotHeader.Size;
    private uint _checksum;

    public string? Fault { get; private set; }

    /// <summary>Whether the last piece was read, which says that the file is complete.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>The payload of that last piece.</summary>
    public ReadOnlyMemory<byte> End { get; private set; }

    /// <summary>Returns the payload of the next piece. It is valid until the next call.</summary>
    public ReadOnlyMemory<byte> Next(SnapshotChunkKind expected)
    {
        if (Fault is not null || IsAtEnd) return default;
        if (length - _at < SnapshotChunk.HeaderSize) return Stop("it is incomplete");
        read(_at, _header);
        if (!SnapshotChunk.TryRead(_header, length - _at - SnapshotChunk.HeaderSize ?? long.MaxValue, out SnapshotChunk chunk))
            return Stop("it is incomplete");

        if (!TryGrowFor(chunk)) return Stop("the checksum does not match");
        Memory<byte> payload = _buffer.AsMemory(0, chunk.PayloadLength);
        read(_at + SnapshotChunk.HeaderSize, payload.Span);
        if (!chunk.IsSound(_header, payload.Span, _checksum)) return Stop("the checksum does not match");
        _checksum = chunk.Checksum;
        _at += SnapshotChunk.HeaderSize + payload.Length;
        IsAtEnd = chunk.Kind == SnapshotChunkKind.End;
        if (IsAtEnd && _at < length) return Stop("there is more data after its end");
        if (IsAtEnd)
        {
            End = payload;
            return default;
        }

        return chunk.Kind == expected ? payload : Stop($"a piece of kind {(uint)chunk.Kind} is out of place");
    }

    /// <summary>Returns false if a piece is too large for the memory only because its length is damaged.</summary>
    private bool TryGrowFor(SnapshotChunk chunk)
    {
        try
        {
            if (_buffer.Length < chunk.PayloadLength) _buffer = new byte[chunk.PayloadLength + (chunk.PayloadLength / 8)];
            return true;
        }
        catch (OutOfMemoryException)
        {
            Span<byte> buffer = new byte[4096];
            uint checksum = SnapshotChunk.Sum(_header, [], _checksum);
            for (int done = 0; done < chunk.PayloadLength; done += buffer.Length)
            {
                Span<byte> part = buffer[..Math.Min(buffer.Length, chunk.PayloadLength - done)];
                read(_at + SnapshotChunk.HeaderSize + done, part);
                checksum = Crc32C.Append(checksum, part);
            }

            if (checksum == chunk.Checksum) throw;
            return false;
        }
    }

    private ReadOnlyMemory<byte> Stop(string fault)
    {
        Fault = $"{fault} at byte {_at}";
        return default;
    }
}
