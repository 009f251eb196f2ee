using System.Buffers.Binary;
using System.Text;
using Tenure.Raft;

namespace Tenure.Node.Snapshots;

/// <summary>
/// The stopped member whose directory was saved (ADR 75). All numbers are little-endian: the term (8) and the index (8) of
/// its last entry, whether writes may be lost (1), and its name in UTF-8. Zeros may follow.
/// </summary>
/// <param name="Name">Empty if the directory does not name its member.</param>
/// <param name="Last">The last entry of its log, committed or not.</param>
/// <param name="IsPartial">Whether the directory was damaged, and may have had later entries.</param>
internal sealed record BackupSource(string Name, LogPosition Last, bool IsPartial)
{
    private const int IndexAt = 8;
    private const int PartialAt = 16;
    private const int NameAt = 17;

    /// <summary>Returns null for mere zeros, as in the backups of running members and of earlier versions.</summary>
    public static BackupSource? Read(ReadOnlySpan<byte> from)
    {
        if (from.Length < NameAt || !from.ContainsAnyExcept((byte)0)) return null;
        LogPosition last = new(
            new Term(BinaryPrimitives.ReadUInt64LittleEndian(from)),
            new LogIndex(BinaryPrimitives.ReadUInt64LittleEndian(from[IndexAt..])));
        return new BackupSource(Encoding.UTF8.GetString(from[NameAt..]).Split('\0')[0], last, from[PartialAt] != 0);
    }

    public byte[] ToBytes()
    {
        byte[] into = [.. new byte[NameAt], .. Encoding.UTF8.GetBytes(Name)];
        BinaryPrimitives.WriteUInt64LittleEndian(into, Last.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(into.AsSpan(IndexAt), Last.Index.Value);
        into[PartialAt] = IsPartial ? (byte)1 : (byte)0;
        return into;
    }
}
