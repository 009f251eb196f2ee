using Tenure.Node.Disk;
using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>
/// Reads the segments in order. It removes an incomplete write at the end of the last one. After any other damage the
/// node does not start, because a member that has forgotten its promises can damage the whole cluster.
/// </summary>
internal static class LogRecovery
{
    /// <param name="disk">The directory with the segments.</param>
    /// <param name="identity">The expected identity of the log.</param>
    /// <param name="snapshot">The end of the newest snapshot. The log must begin there or earlier.</param>
    /// <param name="frameRead">Called after each frame. It may take the committed entries.</param>
    /// <returns>The log, whether it continues after the snapshot, and the position for the next frame.</returns>
    /// <exception cref="NodeStartException">The log belongs to another member, has another version, or is damaged.</exception>
    public static (RecoveredLog Log, bool IsKept, LogEnd End) Run(
        IDisk disk, LogIdentity identity, LogPosition snapshot, Action<RecoveredLog>? frameRead = null)
    {
        var log = new RecoveredLog(snapshot);
        RemoveUnfinishedSegments(disk);
        ulong[] all = [.. disk.Files().Select(SegmentHeader.NumberIn).OfType<ulong>()];
        ReadOnlySpan<ulong> run = all.AsSpan(BeginOfNewestRun(all));

        var end = new LogEnd([], NextFrame: 1, snapshot.Index.Next, Salt: 0);
        foreach (ulong segment in run) end = ReadSegment(disk, segment, identity, end, isLast: segment == run[^1], log, frameRead);
        if (!log.TryFollow(out bool isKept))
            throw Damaged(SegmentHeader.FileName(run[0]), 0, "the previous segment is missing, or the newest snapshot");
        if (!isKept && log.Base != snapshot) throw Damaged(SegmentHeader.FileName(run[^1]), 0, "it replaces committed entries");

        foreach (ulong leftOver in all.AsSpan(..^run.Length)) disk.Delete(SegmentHeader.FileName(leftOver));
        return (log, isKept, end);
    }

    /// <summary>
    /// Removes segments without a durable header. A segment gets its real name only when its header is durable, so
    /// these contain nothing.
    /// </summary>
    private static void RemoveUnfinishedSegments(IDisk disk)
    {
        foreach (string name in disk.Files().Where(name => name.EndsWith(WriteAheadLog.UnfinishedSuffix, StringComparison.Ordinal)))
            disk.Delete(name);
    }

    /// <summary>
    /// Finds the first segment of the newest sequence without a gap. If the machine crashes while segments are deleted,
    /// some of them may exist again. Segments before a gap are only in the snapshot, if the segment after the gap
    /// begins at the snapshot's end or earlier.
    /// </summary>
    private static int BeginOfNewestRun(ulong[] segments)
    {
        int begin = Math.Max(segments.Length - 1, 0);
        while (begin > 0 && segments[begin - 1] + 1 == segments[begin]) begin--;
        return begin;
    }

    private static LogEnd ReadSegment(
        IDisk disk, ulong segment, LogIdentity identity, LogEnd before, bool isLast, RecoveredLog log, Action<RecoveredLog>? frameRead)
    {
        string name = SegmentHeader.FileName(segment);
        using IDiskFile file = disk.Open(name);
        if (file.Length > Array.MaxLength) throw Damaged(name, 0, "the file is larger than any segment");
        var reader = new SegmentReader(file);
        SegmentHeader header = ReadHeader(name, reader.Read(0, SegmentHeader.Size), identity);
        if (before.Segments.Count == 0)
        {
            log.State = header.State;
            log.RestartAt(header.Next);
            before = before with { NextFrame = header.FirstFrame };
        }

        if (header.Segment != segment || header.FirstFrame != before.NextFrame || header.Next != log.Next)
            throw Damaged(name, 0, "it does not continue where the previous segment ends");

        ulong frameNumber = ReadFrames(reader, name, header, isLast, log, frameRead);
        return new LogEnd([.. before.Segments, new Segment(segment, header.Next, file.Length)], frameNumber, log.Next, header.Salt);
    }

    private static SegmentHeader ReadHeader(string name, ReadOnlySpan<byte> bytes, LogIdentity identity)
    {
        if (!SegmentHeader.TryRead(bytes, out SegmentHeader header, out string? fault))
            throw SegmentHeader.Unreadable(name, fault);
        header.Identity.MustBe(identity);
        return header;
    }

    private static ulong ReadFrames(
        SegmentReader reader, string name, SegmentHeader header, bool isLast, RecoveredLog log, Action<RecoveredLog>? frameRead)
    {
        ulong frameNumber = header.FirstFrame;
        int at = SegmentHeader.Size;
        int newest = at;
        while (at < reader.Length)
        {
            ReadOnlySpan<byte> bytes = reader.ReadFrame(at);
            if (!LogFrame.TryRead(bytes, header.Salt, out LogFrame frame))
            {
                CutTornTail(reader, name, at, frameNumber, header.Salt, isLast, log);
                break;
            }

            if (frame.Number != frameNumber) throw Damaged(name, at, $"found frame {frame.Number}, but expected frame {frameNumber}");
            if (!LogRecords.TryApply(bytes.Slice(LogFrame.HeaderSize, frame.PayloadLength), log))
                throw Damaged(name, at, $"frame {frameNumber} does not fit to the previous frames");
            frameRead?.Invoke(log);
            frameNumber++;
            newest = at;
            at += frame.Size;
        }

        if (isLast) MakeDurable(reader.File, newest, reader.Read(newest, at - newest));
        return frameNumber;
    }

    private static void CutTornTail(SegmentReader reader, string name, int at, ulong frameNumber, uint salt, bool isLast, RecoveredLog log)
    {
        if (!isLast) throw Damaged(name, at, "the frame is damaged, but later segments follow it");
        if (LogFrame.FindAbove(frameNumber, reader.Read(at, reader.Length - at), LogFrame.Alignment, salt) is var later and >= 0)
            throw Damaged(name, at, $"the frame is damaged, but a valid one follows it at byte {at + later}");

        // Zeros at the end were written ahead, and are no sign of a crash.
        log.TornBytes = reader.Read(at, reader.Length - at).LastIndexOfAnyExcept((byte)0) + 1;
        reader.File.Truncate(at);
    }

    /// <summary>
    /// Writes and syncs the newest frame again. A process may read data that is not on the disk yet. The previous
    /// process may have been killed before its last sync, or that sync may have failed. After a failed sync, the kernel
    /// treats the data as written. No later frame proves that the newest one is durable, so we must make sure before we
    /// notify anybody about it. A crash during this does not change the frame.
    /// </summary>
    private static void MakeDurable(IDiskFile file, int newest, ReadOnlySpan<byte> frame)
    {
        file.WriteAgain(newest, frame);
        file.Sync();
    }

    private static NodeStartException Damaged(string name, int at, string what) =>
        DamagedDirectory.Error(name, at, $"the log is damaged in segment {name} at byte {at}: {what}");
}

/// <summary>A segment on the disk, and the index of the next entry when the segment began.</summary>
internal readonly record struct Segment(ulong Number, LogIndex Next, long Bytes);

/// <summary>
/// The end of a log: its segments (none in a new log), the number of the next frame, the index of the next entry, and
/// the salt of the last segment. The index does not yet consider a snapshot that replaces the log.
/// </summary>
internal readonly record struct LogEnd(IReadOnlyList<Segment> Segments, ulong NextFrame, LogIndex Next, uint Salt);
