using Tenure.Node.Log;
using Tenure.Raft;

namespace Tenure.Node.Tests.Log;

public sealed class ZerosAheadTests
{
    private const string FirstSegment = "0000000000000001.wal";
    private const int SegmentBytes = 8192;

    private static readonly LogIdentity Identity = new(0xC1, new NodeId(0xA1));

    private readonly MemoryDisk _disk = new();

    [Fact]
    public void Short_frames_do_not_change_the_length_of_the_file_and_the_zeros_are_no_torn_write()
    {
        using WriteAheadLog log = Write(1);
        int length = _disk[FirstSegment].Length;

        for (ulong index = 2; index <= 10; index++) Append(log, index);

        _disk[FirstSegment].Length.ShouldBe(length);
        log.Bytes.ShouldBeLessThan(length);
        RecoveredLog recovered = Recover();
        recovered.Entries.Count.ShouldBe(10);
        recovered.TornBytes.ShouldBe(0);
    }

    /// <summary>Earlier versions, too, refuse anything but frames in a segment that others follow.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    [InlineData(1000)]
    public void Without_the_zeros_at_its_end_the_log_is_the_same_as_one_that_was_appended(int maxValueBytes)
    {
        MemoryDisk appended = new();
        using WriteAheadLog plain = WriteAheadLog.Open(appended, Identity, segmentBytes: SegmentBytes).Log;
        using WriteAheadLog log = Write(0);
        for (ulong index = 1; index <= 300; index++)
        {
            Append(plain, index, (int)index * 37 % maxValueBytes);
            Append(log, index, (int)index * 37 % maxValueBytes);
        }

        Recover().Entries.Count.ShouldBe(300);

        _disk.Files().Count.ShouldBeGreaterThan(2);
        _disk.Files().ShouldBe(appended.Files());
        foreach (string name in _disk.Files()) _disk[name].ShouldBe(appended[name], name);
    }

    [Fact]
    public void Damage_before_a_valid_frame_is_refused_and_damage_before_the_zeros_is_a_torn_write()
    {
        using WriteAheadLog log = Write(2);
        byte[] valid = _disk[FirstSegment];

        Damage(SegmentHeader.Size + LogFrame.HeaderSize);
        Should.Throw<NodeStartException>(() => Recover()).Message.ShouldContain("a valid one follows it");

        Damage((int)log.Bytes - (2 * LogFrame.Alignment));
        RecoveredLog recovered = Recover();
        recovered.Entries.Count.ShouldBe(1);
        recovered.TornBytes.ShouldBeInRange(1, 100);

        void Damage(int at) => _disk[FirstSegment] = [.. valid[..at], (byte)~valid[at], .. valid[(at + 1)..]];
    }

    /// <summary>The recovery reads one MiB at a time.</summary>
    [Fact]
    public void A_log_is_recovered_whose_zeros_reach_beyond_the_read_buffer()
    {
        using WriteAheadLog log = WriteAheadLog.Open(_disk, Identity).Log;
        log.WritesAhead = true;
        Append(log, 1, valueBytes: 1_000_000);
        Append(log, 2);

        Recover().Entries.Count.ShouldBe(2);
    }

    [Fact]
    public void A_disk_without_space_for_the_zeros_still_takes_frames()
    {
        _disk.MaxFileBytes = 1000;

        using WriteAheadLog log = Write(5);

        Recover().Entries.Count.ShouldBe(5);
    }

    private static void Append(WriteAheadLog log, ulong index, int valueBytes = 8) => log.Append([new Write(
        new WriteId(index),
        default,
        null,
        null,
        [new Entry(new Term(1), new LogIndex(index), EntryKind.Command, Enumerable.Repeat((byte)index, valueBytes).ToArray())],
        MustSync: true)]);

    private WriteAheadLog Write(ulong frames)
    {
        WriteAheadLog log = WriteAheadLog.Open(_disk, Identity, segmentBytes: SegmentBytes).Log;
        log.WritesAhead = true;
        for (ulong index = 1; index <= frames; index++) Append(log, index);
        return log;
    }

    private RecoveredLog Recover() => WriteAheadLog.Open(_disk, Identity, segmentBytes: SegmentBytes).Recovered;
}
