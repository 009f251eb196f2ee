using System.Buffers.Binary;

namespace Tenure.Server.Connections;

/// <summary>What the head of an HTTP/2 frame says (RFC 9113, 4.1).</summary>
internal readonly record struct FrameHead(byte Type, byte Flags, int Stream)
{
    public bool IsHeaders => Type == 1;

    public bool IsReset => Type == 3;

    /// <summary>Whether these are the last data or headers that the sender has for the stream.</summary>
    public bool IsLast => Type <= 1 && (Flags & 1) != 0;
}

/// <summary>Finds the heads of the frames in one direction of a connection, however its bytes are divided.</summary>
/// <param name="preface">How many bytes come before the first frame.</param>
internal sealed class FrameHeads(int preface, Action<FrameHead> found)
{
    private readonly byte[] _head = new byte[9];
    private int _headLength;
    private int _untilHead = preface;

    public void Read(ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > _untilHead)
        {
            _head[_headLength++] = bytes[_untilHead];
            bytes = bytes[(_untilHead + 1)..];
            _untilHead = 0;
            if (_headLength < _head.Length) continue;

            (_headLength, _untilHead) = (0, BinaryPrimitives.ReadInt32BigEndian(_head) >>> 8);
            found(new FrameHead(_head[3], _head[4], BinaryPrimitives.ReadInt32BigEndian(_head.AsSpan(5)) & int.MaxValue));
        }

        _untilHead -= bytes.Length;
    }
}
