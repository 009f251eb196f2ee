using Tenure.Node.Disk;
using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>
/// Reads the segments in order. It removes an incomplete write at the end of the last one, and skips damaged frames
/// whose entries are in the snapshot. Their term and vote are in every later frame (ADR 58). After any other damage the
/// node does not start, because a member that has forgotten its promises can damage the whole cluster.
/// </summary>
internal sealed class LogRecovery
{
    /// <summary>The size of a frame that changes no entry, such as that of a vote.</summary>
    private static readonly int HardStateFrameSize = LogFrame.Padded(LogFrame.HeaderSize + LogRecords.HardStateSize);

    private readonly RecoveredLog _log;
    private readonly Action<RecoveredLog>? _frameRead;
    private readonly bool _infersSalts;
    private readonly List<Segment> _segments = [];
    private ulong _nextFrame = 1;
    private uint _salt;

    /// <summary>The error for the damage with which the last gap began.</summary>
    private NodeStartException? _gap;

    private LogRecovery(RecoveredLog log, Action<RecoveredLog>? frameRead, bool infersSalts) =>
        (_log, _frameRead, _infersSalts) = (log, frameRead, infersSalts);

    /// <param name="disk">The directory with the segments.</param>
    /// <param name="identity">The expected identity of the log.</param>
    /// <param name="snapshot">The end of the newest snapshot. The log must begin there or earlier.</param>
    /// <param name="frameRead">Called after each frame. It may take the committed entries.</param>
    /// <param name="infersSalts">Whether to read the frames after a damaged header. That is for a salvage only, because
    /// nothing proves that they belong to this log.</param>
    /// <returns>The log, whether it continues after the snapshot, and the position for the next frame.</returns>
    /// <exception cref="NodeStartException">The log belongs to another member, has another version, or is damaged.</exception>
    public static (RecoveredLog Log, bool IsKept, LogEnd End) Run(
        IDisk disk, LogIdentity identity, LogPosition snapshot, Action<RecoveredLog>? frameRead = null, bool infersSalts = false)
    {
        var log = new RecoveredLog(snapshot);
        RemoveUnfinishedSegments(disk);
        ulong[] all = [.. disk.Files().Select(SegmentHeader.NumberIn).OfType<ulong>()];
        ReadOnlySpan<ulong> run = all.AsSpan(BeginOfNewestRun(all));

        var recovery = new LogRecovery(log, frameRead, infersSalts);
        foreach (ulong segment in run) recovery.ReadSegment(disk, segment, identity, isLast: segment == run[^1]);
        var end = new LogEnd(recovery._segments, recovery._nextFrame, run.IsEmpty ? snapshot.Index.Next : log.Next, recovery._salt);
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

    private void ReadSegment(IDisk disk, ulong segment, LogIdentity identity, bool isLast)
    {
        string name = SegmentHeader.FileName(segment);
        using IDiskFile file = disk.Open(name);
        if (file.Length > Array.MaxLength) throw Damaged(name, 0, "the file is larger than any segment");
        var reader = new SegmentReader(file);
        uint? salt;
        if (SegmentHeader.TryRead(reader.Read(0, SegmentHeader.Size), out SegmentHeader header, out string? fault))
        {
            header.Identity.MustBe(identity);
            Continue(name, segment, header);
            salt = header.Salt;
        }
        else
        {
            salt = SkipHeader(reader, SegmentHeader.Unreadable(name, fault), isLast);
        }

        LogIndex next = _log.Next;
        if (salt is not null)
        {
            _salt = salt.Value;
            ReadFrames(reader, name, isLast, isSaltInferred: fault is not null);
        }

        _segments.Add(new Segment(segment, next, file.Length));
    }

    private void Continue(string name, ulong segment, SegmentHeader header)
    {
        const string Mismatch = "it does not continue where the previous segment ends";
        if (header.Segment != segment || header.FirstFrame < _nextFrame) throw Damaged(name, 0, Mismatch);
        if (_segments.Count == 0) _log.RestartAt(header.Next);
        else if (header.FirstFrame > _nextFrame) BeginGap(Damaged(name, 0, Mismatch));

        if (_segments.Count == 0 || _log.IsInGap) _log.State = header.State;
        if (!_log.TryResumeAt(header.Next)) throw _gap!;
        if (header.Next != _log.Next) throw Damaged(name, 0, Mismatch);
        _nextFrame = header.FirstFrame;
    }

    /// <summary>Returns the salt, or null if the frames are skipped too.</summary>
    private uint? SkipHeader(SegmentReader reader, NodeStartException error, bool isLast)
    {
        // A segment of another version is not damaged.
        if (error.Damage is null) throw error;
        uint? salt = _infersSalts ? reader.InferSalt() : null;
        if (salt is null && isLast) throw error;
        if (salt is null || _segments.Count == 0) BeginGap(error);
        else Note(error);
        return salt;
    }

    private void ReadFrames(SegmentReader reader, string name, bool isLast, bool isSaltInferred)
    {
        int at = SegmentHeader.Size;
        int newest = at;
        while (at < reader.Length)
        {
            ReadOnlySpan<byte> bytes = reader.ReadFrame(at);
            bool isValid = LogFrame.TryRead(bytes, _salt, out LogFrame frame);
            if (isValid && frame.Number == _nextFrame)
            {
                if (!LogRecords.TryApply(bytes.Slice(LogFrame.HeaderSize, frame.PayloadLength), _log))
                    throw _log.IsInGap ? _gap! : Damaged(name, at, $"frame {_nextFrame} does not fit to the previous frames");
                _frameRead?.Invoke(_log);
                _nextFrame++;
                newest = at;
                at += frame.Size;
            }
            else if (!TrySkipFrames(reader, name, ref at))
            {
                if (!isLast) BeginGap(Damaged(name, at, "the frame is damaged, but later segments follow it"));
                else if (isValid) throw Damaged(name, at, $"found frame {frame.Number}, but expected frame {_nextFrame}");
                break;
            }
        }

        if (!isLast) return;
        if (_log.NeedsLostFrames) throw _gap!;
        if (at < reader.Length) CutTornTail(reader, name, at, isSaltInferred);
        MakeDurable(reader.File, newest, reader.Read(newest, at - newest));
    }

    /// <summary>Moves to the next valid frame of this segment. Returns false if there is none.</summary>
    private bool TrySkipFrames(SegmentReader reader, string name, ref int at)
    {
        if (reader.FindFrameAbove(_nextFrame, at, _salt) is not var (later, number)) return false;
        NodeStartException error = Damaged(name, at, later == at
            ? $"found frame {number}, but expected frame {_nextFrame}"
            : $"the frame is damaged, but a valid one follows it at byte {later}");
        if (number == _nextFrame + 1 && later - at == HardStateFrameSize) Note(error);
        else BeginGap(error);
        (at, _nextFrame) = (later, number);
        return true;
    }

    private void BeginGap(NodeStartException error)
    {
        if (!_log.IsInGap) _gap = error;
        _log.BeginGap();
        Note(error);
    }

    private void Note(NodeStartException error) => _log.SkippedDamage ??= error.Damage!.Problem;

    private void CutTornTail(SegmentReader reader, string name, int at, bool isSaltInferred)
    {
        // Zeros at the end were written ahead, and are no sign of a crash.
        _log.TornBytes = reader.Read(at, reader.Length - at).LastIndexOfAnyExcept((byte)0) + 1;
        // With a wrong salt, intact frames would pass for a torn write.
        if (isSaltInferred && _log.TornBytes > 0) throw Damaged(name, at, "the frame is damaged, and so is the segment's header");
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
