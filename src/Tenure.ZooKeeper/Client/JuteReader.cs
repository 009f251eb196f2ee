using System.Buffers.Binary;
using System.Text;

namespace Tenure.ZooKeeper.Client;

/// <summary>
/// Reads ZooKeeper's wire format, jute. It throws an <see cref="InvalidDataException"/> if a field does not fit into
/// the frame.
/// </summary>
internal sealed class JuteReader(byte[] frame)
{
    private int _position;

    public int Int() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    public long Long() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    public bool Bool() => Take(1)[0] != 0;

    /// <summary>Reads a buffer. A length of -1 means that there is none, which is the same as an empty one here.</summary>
    public byte[] Buffer() => Take(Math.Max(0, Int())).ToArray();

    public string Text() => Encoding.UTF8.GetString(Buffer());

    public IReadOnlyList<string> Texts()
    {
        List<string> texts = [];
        for (int left = Int(); left > 0; left--) texts.Add(Text());
        return texts;
    }

    private ReadOnlySpan<byte> Take(int length)
    {
        if (length > frame.Length - _position)
            throw new InvalidDataException($"a frame of {frame.Length} bytes ends inside a field");
        ReadOnlySpan<byte> taken = frame.AsSpan(_position, length);
        _position += length;
        return taken;
    }
}
