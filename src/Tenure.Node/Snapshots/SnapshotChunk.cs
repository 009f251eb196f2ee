using System.Buffers.Binary;

namespace Tenure.Node.Snapshots;

internal enum SnapshotChunkKind : uint
{
    Members = 1,
    Store = 2,
    End = 3,
}

/// <summary>
/// A piece of a snapshot's file. All numbers are little-endian: kind (4), payload length (4), CRC32C (4), zero (4), the
/// payload. The checksum includes the checksum of the previous piece, so a missing or misplaced piece is noticed.
/// </summary>
internal readonly record struct SnapshotChunk(SnapshotChunkKind Kind, int PayloadLength, uint Checksum)
{
    public const int HeaderSize = 16;

    /// <summary>
    /// The largest payload. A longer length is a sign of damage, and nothing is allocated for it. The members are in
    /// one piece, and so is each record of the store.
    /// </summary>
    public const int MaxPayload = 256 << 20;

    private const int ChecksumAt = 8;

    /// <summary>Writes the header before a payload. Returns its checksum, for the next piece.</summary>
    public static uint WriteHeader(Span<byte> header, SnapshotChunkKind kind, ReadOnlySpan<byte> payload, uint before)
    {
        header[..HeaderSize].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(header, (uint)kind);
        BinaryPrimitives.WriteInt32LittleEndian(header[4..], payload.Length);
        uint checksum = Sum(header, payload, before);
        BinaryPrimitives.WriteUInt32LittleEndian(header[ChecksumAt..], checksum);
        return checksum;
    }

    /// <summary>Reads the fields of a header. Returns false if the length is not possible.</summary>
    public static bool TryRead(ReadOnlySpan<byte> header, long left, out SnapshotChunk chunk)
    {
        chunk = new SnapshotChunk(
            (SnapshotChunkKind)BinaryPrimitives.ReadUInt32LittleEndian(header),
            BinaryPrimitives.ReadInt32LittleEndian(header[4..]),
            BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumAt..]));
        return chunk.PayloadLength >= 0 && chunk.PayloadLength <= Math.Min(left, MaxPayload);
    }

    public bool IsSound(ReadOnlySpan<byte> header, ReadOnlySpan<byte> payload, uint before) => Sum(header, payload, before) == Checksum;

    public static uint Sum(ReadOnlySpan<byte> header, ReadOnlySpan<byte> payload, uint before)
    {
        Span<byte> covered = stackalloc byte[sizeof(uint) + ChecksumAt];
        BinaryPrimitives.WriteUInt32LittleEndian(covered, before);
        header[..ChecksumAt].CopyTo(covered[sizeof(uint)..]);
        return Crc32C.Of(covered, payload);
    }
}
