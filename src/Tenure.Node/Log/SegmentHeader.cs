using System.Buffers.Binary;
using Tenure.Node.Disk;
using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>
/// The first bytes of a segment, little-endian: magic (8), format (4), salt (4), cluster (8), member (8), segment number
/// (8), number of its first frame (8); the state of the log when the segment was begun: term (8), vote (8), commit index (8)
/// and the index of the next entry (8); CRC32C of all bytes before it (4), zero (4).
/// </summary>
/// <remarks>
/// Each segment contains the position where it begins. So all earlier segments can be deleted when a snapshot contains
/// their entries.
/// </remarks>
/// <param name="Salt">The value that is mixed into the checksums of this segment's frames: see <see cref="LogFrame"/>.</param>
internal readonly record struct SegmentHeader(
    LogIdentity Identity, ulong Segment, ulong FirstFrame, HardState State, LogIndex Next, uint Salt)
{
    public const int Size = 88;

    /// <summary>The format that this version reads and writes.</summary>
    public const uint Format = 3;

    private static readonly FileHeader Common = new("log segment", "TENUREWL", Format, Size, ".wal");

    public static string FileName(ulong segment) => Common.FileName(segment);

    /// <summary>Returns the number in a segment's file name, or null if it is another file.</summary>
    public static ulong? NumberIn(string fileName) => Common.NumberIn(fileName);

    public void Write(Span<byte> into)
    {
        Common.Begin(into);
        BinaryPrimitives.WriteUInt32LittleEndian(into[12..], Salt);
        BinaryPrimitives.WriteUInt64LittleEndian(into[16..], Identity.ClusterId);
        BinaryPrimitives.WriteUInt64LittleEndian(into[24..], Identity.Member.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(into[32..], Segment);
        BinaryPrimitives.WriteUInt64LittleEndian(into[40..], FirstFrame);
        BinaryPrimitives.WriteUInt64LittleEndian(into[48..], State.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(into[56..], State.Vote.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(into[64..], State.Commit.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(into[72..], Next.Value);
        Common.Finish(into);
    }

    /// <summary>Reads a header. If it is not valid, the fault is part of a sentence.</summary>
    public static bool TryRead(ReadOnlySpan<byte> from, out SegmentHeader header, out string? fault)
    {
        header = default;
        fault = Common.FaultOf(from);
        if (fault is not null)
        {
            if (IsValidInThisFormat(from)) fault = "its header is damaged";
            return false;
        }

        header = new SegmentHeader(
            new LogIdentity(Field(from, 16), new NodeId(Field(from, 24))),
            Field(from, 32),
            Field(from, 40),
            new HardState(new Term(Field(from, 48)), new NodeId(Field(from, 56)), new LogIndex(Field(from, 64))),
            new LogIndex(Field(from, 72)),
            SaltIn(from));
        return true;
    }

    /// <summary>Reads the header of a file. If it is not valid, the fault is part of a sentence.</summary>
    public static SegmentHeader? Read(IDisk disk, string name, out string? fault)
    {
        using IDiskFile file = disk.Open(name);
        byte[] bytes = new byte[Math.Min(file.Length, Size)];
        file.Read(0, bytes);
        return TryRead(bytes, out SegmentHeader header, out fault) ? header : null;
    }

    public static uint SaltIn(ReadOnlySpan<byte> header) => BinaryPrimitives.ReadUInt32LittleEndian(header[12..]);

    /// <summary>The error for a fault of <see cref="TryRead"/>.</summary>
    public static NodeStartException Unreadable(string name, string? fault) =>
        DamagedDirectory.Error(name, 0, $"cannot read the log segment {name}: {fault}");

    /// <summary>A flipped bit in the format must not pass for another version, which would have another checksum.</summary>
    private static bool IsValidInThisFormat(ReadOnlySpan<byte> from)
    {
        if (from.Length < Size) return false;
        Span<byte> header = stackalloc byte[Size];
        Common.Begin(header);
        from[12..Size].CopyTo(header[12..]);
        return Common.FaultOf(header) is null;
    }

    private static ulong Field(ReadOnlySpan<byte> from, int at) => BinaryPrimitives.ReadUInt64LittleEndian(from[at..]);
}
