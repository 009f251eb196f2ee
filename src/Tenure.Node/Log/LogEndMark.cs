using System.Buffers.Binary;
using Tenure.Node.Disk;
using Tenure.Node.Snapshots;
using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>
/// A small file that says how far the log was durable. Without it, a log whose end was deleted or cut off looks like a
/// log that a crash has interrupted. The file is written after the log's sync and is not synced itself, so it may lag,
/// but it is never ahead (ADR 28).
/// </summary>
/// <remarks>
/// Little-endian: magic (8), format (4), zero (4), cluster (8), member (8), number of the next frame (8), CRC32C of all
/// bytes before it (4), zero (4). A file that is missing or not valid says nothing: earlier versions wrote none.
/// </remarks>
internal sealed class LogEndMark : IDisposable
{
    public const string FileName = "log.end";

    private const int Size = 48;

    /// <summary>
    /// The frame number while a new directory has no log yet. It excuses a first snapshot without a log.
    /// </summary>
    private const ulong NoLog = 0;

    private static readonly FileHeader Common = new("mark of the log's end", "TENURELE", format: 1, Size, ".end");

    private readonly IDisk _disk;
    private readonly LogIdentity _identity;
    private IDiskFile? _file;
    private ulong _nextFrame;

    private LogEndMark(IDisk disk, LogIdentity identity) => (_disk, _identity) = (disk, identity);

    /// <summary>Checks that the directory has both a log and a snapshot, or is new.</summary>
    /// <exception cref="NodeStartException">Files are missing.</exception>
    public static LogEndMark Open(IDisk disk, LogIdentity identity)
    {
        if (MissingFiles(disk) is { } problem) throw DamagedDirectory.Error(problem);
        var mark = new LogEndMark(disk, identity);
        if (HasSnapshot(disk)) return mark;

        // The mark must be durable before the first snapshot.
        using (mark) mark.Write(NoLog, syncs: true);
        disk.SyncDirectory();
        return mark;
    }

    /// <summary>Returns which kind of file a directory has lost completely, or null.</summary>
    public static string? MissingFiles(IDisk disk)
    {
        if (disk.Files().Any(name => SegmentHeader.NumberIn(name) is not null))
            return HasSnapshot(disk) ? null : "the snapshot (*.snap) is missing from the data directory";
        bool hadLog = Read(disk) is var (_, nextFrame) ? nextFrame != NoLog : HasSnapshot(disk);
        return hadLog ? "the log (*.wal) is missing from the data directory" : null;
    }

    /// <summary>Returns what a recovered log has lost at its end, or null.</summary>
    public static string? LostWrites(IDisk disk, LogIdentity identity, LogEnd end) =>
        Read(disk) is var (owner, nextFrame) && owner == identity && nextFrame > end.NextFrame
            ? $"the end of the log is missing: {SegmentHeader.FileName(end.Segments[^1].Number)} was cut off, or a "
                + "later segment was deleted"
            : null;

    public static LogIdentity? IdentityIn(IDisk disk) => Read(disk)?.Identity;

    /// <exception cref="NodeStartException">The log was longer.</exception>
    public void Verify(LogEnd end)
    {
        if (LostWrites(_disk, _identity, end) is { } problem) throw DamagedDirectory.Error(problem);
    }

    /// <summary>Writes the mark durably if the disk has space, and creates the file if necessary.</summary>
    public void Save(ulong nextFrame) => WriteUnlessFull(nextFrame, syncs: true);

    /// <summary>Notes that all frames before this one are durable. Call <see cref="Save"/> first.</summary>
    public void Advance(ulong nextFrame)
    {
        if (nextFrame != _nextFrame) WriteUnlessFull(nextFrame, syncs: false);
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private static bool HasSnapshot(IDisk disk) => disk.Files().Any(name => SnapshotHeader.IndexIn(name) is not null);

    private static (LogIdentity Identity, ulong NextFrame)? Read(IDisk disk)
    {
        if (!disk.Files().Contains(FileName)) return null;
        using IDiskFile file = disk.Open(FileName);
        Span<byte> bytes = stackalloc byte[(int)Math.Min(file.Length, Size)];
        file.Read(0, bytes);
        if (Common.FaultOf(bytes) is not null) return null;
        var identity = new LogIdentity(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..])));
        return (identity, BinaryPrimitives.ReadUInt64LittleEndian(bytes[32..]));
    }

    private void WriteUnlessFull(ulong nextFrame, bool syncs)
    {
        try
        {
            Write(nextFrame, syncs);
        }
        catch (IOException exception) when (FullDisk.IsReasonOf(exception))
        {
            // The mark may lag, and a member must be able to start on a full disk. A new file needs space, and on a
            // copy-on-write file system so does overwriting.
        }
    }

    private void Write(ulong nextFrame, bool syncs)
    {
        _file ??= _disk.Files().Contains(FileName) ? _disk.Open(FileName) : _disk.Create(FileName);
        Span<byte> bytes = stackalloc byte[Size];
        Common.Begin(bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], _identity.ClusterId);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[24..], _identity.Member.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[32..], nextFrame);
        Common.Finish(bytes);
        if (_file.Length >= Size) _file.Overwrite(0, bytes);
        else
        {
            if (_file.Length > 0) _file.Truncate(0);
            _file.Append(bytes);
        }

        if (syncs) _file.Sync();
        _nextFrame = nextFrame;
    }
}
