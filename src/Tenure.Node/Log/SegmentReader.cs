using Tenure.Node.Disk;

namespace Tenure.Node.Log;

/// <summary>Reads a segment through one buffer, which grows to the largest frame and not to the whole file.</summary>
internal sealed class SegmentReader(IDiskFile file)
{
    private const int MinReadBytes = 1 << 20;

    private byte[] _buffer = [];
    private int _start;
    private int _count;

    public IDiskFile File => file;

    /// <summary>The present length of the file. The recovery continues to read after it has cut off the end.</summary>
    public int Length => (int)file.Length;

    /// <summary>Returns a part of the file, or less at its end. The result is valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(int at, int count)
    {
        count = Math.Min(count, Length - at);
        if (at < _start || at + count > _start + _count)
        {
            (_start, _count) = (at, Math.Min(Math.Max(count, MinReadBytes), Length - at));
            if (_buffer.Length < _count)
            {
                // The old buffer must be collectable while the new one is allocated.
                _buffer = [];
                _buffer = new byte[_count];
            }

            file.Read(at, _buffer.AsSpan(0, _count));
        }

        return _buffer.AsSpan(at - _start, count);
    }

    /// <summary>Returns the bytes of the frame that begins here, as far as its header can be trusted.</summary>
    public ReadOnlySpan<byte> ReadFrame(int at) => Read(at, LogFrame.ClaimedSize(Read(at, LogFrame.HeaderSize), Length - at));

    /// <summary>Returns where the first valid frame with a higher number begins, from this byte on; null if none does.</summary>
    public (int At, ulong Number)? FindFrameAbove(ulong number, int from, uint salt)
    {
        // It is usually near, and the rest of the file may not fit into memory beside the store.
        for (long count = MinReadBytes; ; count *= 2)
        {
            ReadOnlySpan<byte> bytes = Read(from, (int)Math.Min(count, Length));
            int at = LogFrame.FindAbove(number, bytes, 0, salt);
            if (at >= 0 && LogFrame.TryRead(bytes[at..], salt, out LogFrame frame)) return (from + at, frame.Number);
            if (from + count >= Length) return null;
        }
    }

    /// <summary>
    /// Returns the salt of a segment whose header is damaged: the first one on which a frame agrees with the previous
    /// frame, or with what is left of the header. Returns null if there is none.
    /// </summary>
    public uint? InferSalt()
    {
        if (Length < SegmentHeader.Size) return null;
        uint previous = SegmentHeader.SaltIn(Read(0, SegmentHeader.Size));
        for (int at = SegmentHeader.Size; at < Length;)
        {
            ReadOnlySpan<byte> frame = ReadFrame(at);
            at += Math.Max(frame.Length, LogFrame.Alignment);
            if (frame.IsEmpty) continue;
            uint salt = LogFrame.SaltOf(frame);
            if (salt == previous) return salt;
            previous = salt;
        }

        return null;
    }
}
