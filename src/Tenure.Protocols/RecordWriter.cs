using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;

namespace Tenure.Protocols;

/// <summary>Writes a binary record: a line that names its format, big-endian numbers and texts, and a CRC-32C of all that.</summary>
internal sealed class RecordWriter
{
    public const int ChecksumLength = 4;

    private readonly List<byte> _bytes;

    public RecordWriter(ReadOnlySpan<byte> format, int capacity = 1024)
    {
        _bytes = new(capacity);
        _bytes.AddRange(format);
    }

    public int Length => _bytes.Count;

    public static uint Checksum(ReadOnlySpan<byte> bytes)
    {
        uint crc = uint.MaxValue;
        for (; bytes.Length >= 8; bytes = bytes[8..]) crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (byte each in bytes) crc = BitOperations.Crc32C(crc, each);
        return ~crc;
    }

    public void Bytes(ReadOnlySpan<byte> bytes) => _bytes.AddRange(bytes);

    public void Number(long value, int length)
    {
        for (int shift = 8 * (length - 1); shift >= 0; shift -= 8) _bytes.Add((byte)(value >> shift));
    }

    /// <param name="text">Is written as UTF-8, after the number of its bytes.</param>
    /// <param name="prefixLength">How many bytes that number has.</param>
    public void Text(string text, int prefixLength = 1)
    {
        byte[] encoded = Encoding.UTF8.GetBytes(text);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(encoded.Length, 1 << (8 * prefixLength), nameof(text));
        Number(encoded.Length, prefixLength);
        Bytes(encoded);
    }

    public byte[] Finish()
    {
        Number(Checksum(CollectionsMarshal.AsSpan(_bytes)), ChecksumLength);
        return [.. _bytes];
    }
}
