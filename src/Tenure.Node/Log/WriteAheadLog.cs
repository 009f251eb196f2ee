using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Tenure.Node.Disk;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>
/// The log on the disk, in segments. Each <see cref="Append"/> writes one frame with one sync, however many writes it
/// contains (a group commit). A segment is deleted when a snapshot contains its entries. Only one thread may use this
/// class at a time.
/// </summary>
/// <remarks>
/// Zeros are written ahead of short frames. The next frames overwrite them, so their syncs need not change the file's
/// length. The zeros end at the segment's length at the latest, so only the last segment has any (ADR 41).
/// </remarks>
internal sealed class WriteAheadLog : IDisposable
{
    public const string UnfinishedSuffix = ".wal.new";

    /// <summary>The length at which a segment gets no new frame.</summary>
    public const long DefaultSegmentBytes = 64 << 20;

    private static readonly byte[] Zeros = new byte[128 << 10];

    private readonly IDisk _disk;
    private readonly LogIdentity _identity;
    private readonly long _segmentBytes;
    private readonly uint _salt;
    private readonly ArrayBufferWriter<byte> _buffer = new(1 << 16);

    /// <summary>The earlier segments, oldest first.</summary>
    private readonly List<Segment> _closed;

    private LogEndMark? _mark;
    private IDiskFile _file;
    private ulong _segment;
    private LogIndex _segmentNext;
    private ulong _nextFrame;

    /// <summary>How many zeros follow the last frame. The recovery removes them, so there are none at first.</summary>
    private int _zeros;

    /// <summary>The salt of the present segment. A segment from before a restart has another salt than new ones.</summary>
    private uint _segmentSalt;

    /// <summary>The state of the log so far, for the header of a new segment.</summary>
    private HardState _state;
    private LogIndex _next;

    private WriteAheadLog(IDisk disk, LogIdentity identity, long segmentBytes, uint salt, LogEnd end, RecoveredLog recovered)
    {
        _disk = disk;
        _identity = identity;
        _segmentBytes = segmentBytes;
        _salt = salt;
        _nextFrame = end.NextFrame;
        (_state, _next) = (recovered.State, end.Next);
        _closed = [.. end.Segments.SkipLast(1)];
        if (end.Segments.Count == 0)
        {
            _file = BeginSegment();
            return;
        }

        (_segment, _segmentNext, _segmentSalt) = (end.Segments[^1].Number, end.Segments[^1].Next, end.Salt);
        _file = disk.Open(SegmentHeader.FileName(_segment));
    }

    /// <summary>Called after each sync of a frame, with its duration.</summary>
    public Action<TimeSpan>? Synced { private get; set; }

    /// <summary>Whether zeros are written ahead of the frames.</summary>
    public bool WritesAhead { private get; set; }

    /// <summary>The total length of all segments, without the zeros.</summary>
    public long Bytes => _closed.Sum(segment => segment.Bytes) + End;

    /// <summary>The position of the next frame.</summary>
    private long End => _file.Length - _zeros;

    /// <summary>Returns the identity of the log in a directory; null if there is no log.</summary>
    /// <exception cref="NodeStartException">The log cannot be read.</exception>
    public static LogIdentity? IdentityIn(IDisk disk)
    {
        if (disk.Files().LastOrDefault(name => SegmentHeader.NumberIn(name) is not null) is not { } newest) return null;
        return SegmentHeader.Read(disk, newest, out string? fault)?.Identity ?? throw SegmentHeader.Unreadable(newest, fault);
    }

    /// <summary>Recovers the durable log and opens it for new writes.</summary>
    /// <param name="snapshot">The end of the newest snapshot; <see cref="LogPosition.Start"/> if there is none.</param>
    /// <param name="salt">A random number for new segments: see <see cref="LogFrame"/>.</param>
    /// <param name="frameRead">Called after each frame. It may take the committed entries.</param>
    /// <param name="mark">Where the log must end at least. It is disposed of with the log.</param>
    /// <exception cref="NodeStartException">The log belongs to another member, has another version, or is damaged.</exception>
    public static (WriteAheadLog Log, RecoveredLog Recovered) Open(
        IDisk disk, LogIdentity identity, LogPosition snapshot = default, long segmentBytes = DefaultSegmentBytes, uint salt = 0,
        Action<RecoveredLog>? frameRead = null, LogEndMark? mark = null)
    {
        (RecoveredLog recovered, bool isKept, LogEnd end) = LogRecovery.Run(disk, identity, snapshot, frameRead);
        mark?.Verify(end);
        var log = new WriteAheadLog(disk, identity, segmentBytes, salt, end, recovered) { _mark = mark };
        if (!isKept) log.Restart(snapshot.Index.Next, recovered.State);
        mark?.Save(log._nextFrame);
        return (log, recovered);
    }

    /// <summary>Writes to the log, in this order, and returns when everything is durable.</summary>
    /// <exception cref="IOException">The disk has failed. Nobody knows what is durable, and a second sync would report
    /// a success that is not true. So the node must stop.</exception>
    public void Append(ReadOnlySpan<Write> writes)
    {
        BeginFrame();
        foreach (ref readonly Write write in writes)
        {
            LogRecords.Write(_buffer, write);
            Note(write);
        }

        EndFrame();
    }

    /// <summary>
    /// Deletes segments that contain only entries before this one. Call it only when a durable snapshot contains those
    /// entries.
    /// </summary>
    public void ReleaseBefore(LogIndex first)
    {
        int kept = 0;
        while (kept < _closed.Count && NextOfSegmentBehind(kept) <= first) kept++;
        foreach (Segment released in _closed[..kept]) _disk.Delete(SegmentHeader.FileName(released.Number));
        _closed.RemoveRange(0, kept);
    }

    /// <summary>Notes in the <see cref="LogEndMark"/> that all frames so far are durable.</summary>
    public void MarkEnd() => _mark?.Advance(_nextFrame);

    public void Dispose()
    {
        _file.Dispose();
        _mark?.Dispose();
    }

    /// <summary>Removes all entries, because a snapshot has replaced them, and sets the index of the next one.</summary>
    private void Restart(LogIndex next, HardState state)
    {
        BeginFrame();
        LogRecords.WriteRestart(_buffer, next, state);
        EndFrame();
        (_state, _next) = (state, next);
    }

    private void Note(in Write write)
    {
        _state = write.State;
        if (write.RestartAt is { } last) _next = last.Index.Next;
        if (write.TruncateFrom is { } from) _next = from;
        if (write.Entries.Length > 0) _next = write.Entries[^1].Index.Next;
    }

    private LogIndex NextOfSegmentBehind(int closed) => closed + 1 < _closed.Count ? _closed[closed + 1].Next : _segmentNext;

    private void BeginFrame()
    {
        if (End >= _segmentBytes) RollOver();
        _buffer.ResetWrittenCount();
        _buffer.GetSpan(LogFrame.HeaderSize)[..LogFrame.HeaderSize].Clear();
        _buffer.Advance(LogFrame.HeaderSize);
    }

    private void EndFrame()
    {
        int payload = _buffer.WrittenCount - LogFrame.HeaderSize;
        Invariant.Holds(payload <= LogFrame.MaxPayload);
        int padding = LogFrame.Padded(_buffer.WrittenCount) - _buffer.WrittenCount;
        _buffer.GetSpan(LogFrame.Alignment)[..padding].Clear();
        _buffer.Advance(padding);

        Span<byte> frame = MemoryMarshal.AsMemory(_buffer.WrittenMemory).Span;
        LogFrame.WriteHeader(frame, _nextFrame, payload, _segmentSalt);
        WriteFrame(frame);
        long began = Stopwatch.GetTimestamp();
        _file.Sync();
        Synced?.Invoke(Stopwatch.GetElapsedTime(began));
        _nextFrame++;
    }

    private void WriteFrame(ReadOnlySpan<byte> frame)
    {
        int inside = Math.Min(frame.Length, _zeros);
        if (inside > 0) _file.Overwrite(End, frame[..inside]);
        _zeros -= inside;
        if (inside == frame.Length) return;
        _file.Append(frame[inside..]);

        // For long frames, writing each byte twice costs more than changing the length.
        long ahead = Math.Min(Zeros.Length, _segmentBytes / 4);
        if (WritesAhead && frame.Length <= ahead / 4 && End < _segmentBytes) AppendZeros((int)Math.Min(ahead, _segmentBytes - End));
    }

    private void AppendZeros(int count)
    {
        long end = End;
        try
        {
            _file.Append(Zeros.AsSpan(0, count));
            _zeros = count;
        }
        catch (IOException exception) when (FullDisk.IsReasonOf(exception))
        {
            // The member works as long as there is space for its frames.
            _file.Truncate(end);
        }
    }

    private void RollOver()
    {
        _closed.Add(new Segment(_segment, _segmentNext, _file.Length));
        _file.Dispose();
        _file = BeginSegment();
    }

    /// <summary>
    /// Creates the next segment. Its name is durable before its first frame, so an earlier segment never looks like the
    /// last one by mistake.
    /// </summary>
    private IDiskFile BeginSegment()
    {
        _segment++;
        _segmentNext = _next;
        _segmentSalt = _salt;
        string name = SegmentHeader.FileName(_segment);
        string unfinished = Path.ChangeExtension(name, null) + UnfinishedSuffix;
        Span<byte> header = stackalloc byte[SegmentHeader.Size];
        new SegmentHeader(_identity, _segment, _nextFrame, _state, _next, _salt).Write(header);
        using (IDiskFile file = _disk.Create(unfinished))
        {
            file.Append(header);
            file.Sync();
        }

        _disk.Rename(unfinished, name);
        _disk.SyncDirectory();
        return _disk.Open(name);
    }
}
