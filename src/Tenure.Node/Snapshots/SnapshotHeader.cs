using System.Buffers.Binary;
using Tenure.Node.Disk;
using Tenure.Raft;

namespace Tenure.Node.Snapshots;

/// <summary>
/// The first bytes of a snapshot's file. All numbers are little-endian: magic (8), format (4), zero (4), cluster (8),
/// term (8) and index (8) of the last entry, CRC32C of everything before it (4), zero (4). It contains no member id,
/// because members send each other exactly this file.
/// </summary>
internal readonly record struct SnapshotHeader(ulong ClusterId, LogPosition Last)
{
    public const int Size = 48;

    /// <summary>The format that this version reads and writes.</summary>
    public const uint Format = 1;

    private static readonly FileHeader Common = new("snapshot", "TENURESN", Format, Size, ".snap");

    public static string FileName(LogIndex last) => Common.FileName(last.Value);

    /// <summary>Returns the index in a snapshot's file name, or null if it is another file.</summary>
    public static LogIndex? IndexIn(string fileName) => Common.NumberIn(fileName) is { } index ? new LogIndex(index) : null;

    public void Write(Span<byte> into)
    {
        Common.Begin(into);
        BinaryPrimitives.WriteUInt64LittleEndian(into[16..], ClusterId);
        BinaryPrimitives.WriteUInt64LittleEndian(into[24..], Last.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(into[32..], Last.Index.Value);
        Common.Finish(into);
    }

    /// <exception cref="NodeStartException">The file does not begin with a valid header.</exception>
    public static SnapshotHeader Read(IDiskFile file, string name)
    {
        byte[] bytes = new byte[Math.Min(file.Length, Size)];
        file.Read(0, bytes);
        return TryRead(bytes, out SnapshotHeader header, out string? fault) ? header : throw Unreadable(name, fault);
    }

    public static NodeStartException Unreadable(string name, string? fault) =>
        DamagedDirectory.Error(name, 0, $"snapshot {name} cannot be read: {fault}");

    /// <summary>Reads a header. If it is not valid, the fault is part of a sentence.</summary>
    public static bool TryRead(ReadOnlySpan<byte> from, out SnapshotHeader header, out string? fault)
    {
        header = default;
        fault = Common.FaultOf(from);
        if (fault is not null) return false;

        header = new SnapshotHeader(
            BinaryPrimitives.ReadUInt64LittleEndian(from[16..]),
            new LogPosition(
                new Term(BinaryPrimitives.ReadUInt64LittleEndian(from[24..])),
                new LogIndex(BinaryPrimitives.ReadUInt64LittleEndian(from[32..]))));
        return true;
    }
}
