using System.Buffers.Binary;

namespace Tenure.Node.Log;

/// <summary>
/// The data that one sync made durable (a group commit). All numbers are little-endian: magic (4), payload length (4),
/// frame number (8), CRC32C of length, number and payload, mixed with the segment's salt (4), zero (4), the payload,
/// and zeros up to a multiple of eight.
/// </summary>
/// <remarks>
/// A frame is written only after the sync of the previous frame has returned. So if a valid frame follows a damaged
/// one, the damaged one was durable once, and the log is corrupt. If no valid frame follows, the damaged frame is a
/// write that a crash has interrupted. A client could store a value that looks like a frame, on purpose or as a copy of
/// another log. Such a value is not valid without the salt, which nobody outside knows.
/// </remarks>
internal readonly ref struct LogFrame
{
    public const int HeaderSize = 24;
    public const int Alignment = 8;

    /// <summary>
    /// The largest payload. A longer length is a sign of damage, so the reader neither allocates nor skips that much.
    /// </summary>
    public const int MaxPayload = 1 << 30;

    private const uint Magic = 0x4652_4E54;

    private LogFrame(ulong number, int payloadLength)
    {
        Number = number;
        PayloadLength = payloadLength;
    }

    public ulong Number { get; }

    public int PayloadLength { get; }

    /// <summary>The size of the whole frame in bytes.</summary>
    public int Size => Padded(HeaderSize + PayloadLength);

    public static int Padded(int length) => (length + Alignment - 1) & -Alignment;

    /// <summary>Writes the header before a payload that is already in the buffer.</summary>
    public static void WriteHeader(Span<byte> frame, ulong number, int payloadLength, uint salt)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(frame, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[4..], (uint)payloadLength);
        BinaryPrimitives.WriteUInt64LittleEndian(frame[8..], number);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[16..], Crc32C.Of(frame[4..16], frame.Slice(HeaderSize, payloadLength)) ^ salt);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[20..], 0);
    }

    /// <summary>Returns the size that a header claims for its frame, or 0 if that is not possible.</summary>
    public static int ClaimedSize(ReadOnlySpan<byte> header, int available)
    {
        if (header.Length < HeaderSize || BinaryPrimitives.ReadUInt32LittleEndian(header) != Magic) return 0;
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(header[4..]);
        return length <= MaxPayload && Padded(HeaderSize + (int)length) is var size && size <= available ? size : 0;
    }

    /// <summary>Reads a valid frame at the start of <paramref name="bytes"/>. Returns false if there is none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, uint salt, out LogFrame frame)
    {
        frame = default;
        if (ClaimedSize(bytes, bytes.Length) == 0) return false;
        if (SaltOf(bytes) != salt) return false;

        uint length = BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]);
        frame = new LogFrame(BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]), (int)length);
        return true;
    }

    /// <summary>Returns the salt with which a frame of its <see cref="ClaimedSize"/> is valid.</summary>
    public static uint SaltOf(ReadOnlySpan<byte> frame)
    {
        int length = BinaryPrimitives.ReadInt32LittleEndian(frame[4..]);
        return Crc32C.Of(frame[4..16], frame.Slice(HeaderSize, length)) ^ BinaryPrimitives.ReadUInt32LittleEndian(frame[16..]);
    }

    /// <summary>
    /// Returns where the first sound frame at or behind <paramref name="from"/> begins whose number is above
    /// <paramref name="number"/>, or -1. Frames with lower numbers are skipped: a client may have stored a copy of this log as
    /// a value, and then older frames lie inside a newer one.
    /// </summary>
    public static int FindAbove(ulong number, ReadOnlySpan<byte> bytes, int from, uint salt)
    {
        for (int at = from; at <= bytes.Length - HeaderSize; at += Alignment)
            if (TryRead(bytes[at..], salt, out LogFrame frame) && frame.Number > number) return at;
        return -1;
    }
}
