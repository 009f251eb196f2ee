using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Tenure.ZooKeeper.Client;

/// <summary>
/// Writes one frame of ZooKeeper's wire format, jute. Numbers are big-endian, and every field of variable length begins
/// with its length.
/// </summary>
internal sealed class JuteWriter
{
    private readonly ArrayBufferWriter<byte> _content = new();

    public JuteWriter Int(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(_content.GetSpan(sizeof(int)), value);
        _content.Advance(sizeof(int));
        return this;
    }

    public JuteWriter Long(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(_content.GetSpan(sizeof(long)), value);
        _content.Advance(sizeof(long));
        return this;
    }

    public JuteWriter Bool(bool value)
    {
        _content.Write([value ? (byte)1 : (byte)0]);
        return this;
    }

    public JuteWriter Buffer(ReadOnlySpan<byte> value)
    {
        Int(value.Length);
        _content.Write(value);
        return this;
    }

    public JuteWriter Text(string value) => Buffer(Encoding.UTF8.GetBytes(value));

    /// <summary>Returns the frame, which begins with its length.</summary>
    public byte[] ToFrame()
    {
        byte[] frame = new byte[sizeof(int) + _content.WrittenCount];
        BinaryPrimitives.WriteInt32BigEndian(frame, _content.WrittenCount);
        _content.WrittenSpan.CopyTo(frame.AsSpan(sizeof(int)));
        return frame;
    }
}
