using System.Buffers.Binary;
using System.Text;

namespace Tenure.Protocols;

/// <summary>
/// Reads what a <see cref="RecordWriter"/> has written. It returns empty values after the end, and for content with another
/// format or a wrong checksum. So the caller checks only once, with <see cref="IsComplete"/>.
/// </summary>
internal ref struct RecordReader
{
    private ReadOnlySpan<byte> _rest;
    private bool _isDamaged;

    public RecordReader(ReadOnlySpan<byte> content, ReadOnlySpan<byte> format)
    {
        int end = content.Length - RecordWriter.ChecksumLength;
        _isDamaged = end < format.Length
            || !content.StartsWith(format)
            || RecordWriter.Checksum(content[..end]) != BinaryPrimitives.ReadUInt32BigEndian(content[end..]);
        _rest = _isDamaged ? [] : content[format.Length..end];
    }

    public readonly bool IsComplete => _rest.IsEmpty && !_isDamaged;

    /// <summary>Marks the record as damaged unless a value that was read meets its condition.</summary>
    public bool Require(bool condition)
    {
        _isDamaged |= !condition;
        return !_isDamaged;
    }

    public ReadOnlySpan<byte> Take(int length)
    {
        if (!Require(length <= _rest.Length)) return [];
        ReadOnlySpan<byte> taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }

    public long Number(int length)
    {
        long value = 0;
        foreach (byte each in Take(length)) value = (value << 8) | each;
        return value;
    }

    public byte Byte() => (byte)Number(1);

    public string Text(int prefixLength = 1) => Encoding.UTF8.GetString(Take((int)Number(prefixLength)));

    public Guid Id() => Take(16) is { Length: 16 } id ? new Guid(id, bigEndian: true) : Guid.Empty;
}
