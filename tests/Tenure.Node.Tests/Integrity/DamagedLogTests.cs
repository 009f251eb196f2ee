using Tenure.Node.Log;
using Tenure.Node.Members;
using Tenure.Node.Recovery;
using Tenure.Node.Snapshots;
using Tenure.Node.Tests.Log;
using Tenure.Node.Tests.Loop;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Integrity;

/// <summary>Damage costs only the entries that neither the snapshot nor the log has any more, and those after them.</summary>
public sealed class DamagedLogTests
{
    /// <summary>The size of a frame with one empty entry. A segment has four.</summary>
    private const int FrameSize = 72;

    private static readonly Member Self = CoreCluster.MemberOf(1);
    private static readonly LogIdentity Identity = new(0xC1, Self.Id);
    private static readonly HardState Voted = new(new Term(3), new NodeId(2), LogIndex.Zero);

    private MemoryDisk _disk = new();

    [Theory]
    [InlineData(4)]
    [InlineData(6)]
    [InlineData(10)]
    public void A_flipped_bit_anywhere_costs_nothing_unless_its_entry_is_after_the_snapshot(int snapshot)
    {
        Fill(At(1, snapshot), Appends(1, 12));
        MemoryDisk whole = _disk;
        for (int segment = 1; segment <= 3; segment++)
        {
            for (int at = 0; at < SegmentHeader.Size + (4 * FrameSize); at++)
            {
                bool isHeader = at < SegmentHeader.Size;
                (int frame, int inFrame) = Math.DivRem(at - SegmentHeader.Size, FrameSize);
                bool isPadding = isHeader ? at >= SegmentHeader.Size - 4 : inFrame is (>= 20 and < 24) or 71;
                if (isPadding) continue;
                // Without its header, a start cannot read any entry of a segment.
                int lost = isHeader ? segment * 4 : (segment * 4) - 3 + frame;
                _disk = whole.Copy();
                Flip(segment, at);

                ShouldSalvage(isHeader || lost <= snapshot ? 12 : lost - 1, of: 12);
                if (lost <= snapshot) ShouldStartWith(snapshot + 1, 12);
                else Should.Throw<NodeStartException>(() => Open());
            }
        }
    }

    [Fact]
    public void A_member_writes_on_after_damage_and_its_next_snapshots_remove_the_damaged_segments()
    {
        Fill(At(1, 10), Appends(1, 11));
        _disk[Segment(1)] = _disk[Segment(1)][..(SegmentHeader.Size + FrameSize)];
        _disk[Segment(2)] = [];
        Flip(3, SegmentHeader.Size);

        Fill(At(1, 10), Appends(12, 14));
        ShouldStartWith(11, 14);

        Fill(At(1, 13));
        Open().Log.ReleaseBefore(new LogIndex(14));
        Open().Recovered.SkippedDamage.ShouldBeNull();
    }

    [Fact]
    public void A_lost_vote_is_taken_from_the_next_frame()
    {
        Fill(LogPosition.Start, Append(1, 1) with { State = default }, Vote(), Append(3, 2));
        Flip(1, SegmentHeader.Size + FrameSize + 30);

        ShouldStartWith(1, 2);
    }

    [Fact]
    public void A_lost_frame_that_only_a_vote_follows_may_have_had_any_entry()
    {
        Fill(At(1, 1), Append(1, 1), Append(1, 2), Vote());
        Flip(1, SegmentHeader.Size + FrameSize);

        Should.Throw<NodeStartException>(() => Open());
        ShouldSalvage(1, of: 2);
    }

    [Fact]
    public void An_entry_that_a_lost_frame_has_replaced_does_not_come_back()
    {
        Fill(At(1, 1), [.. Appends(1, 2), Append(2, 2) with { TruncateFrom = new LogIndex(2) }, Append(2, 3)]);
        Flip(1, SegmentHeader.Size + (2 * FrameSize));

        Should.Throw<NodeStartException>(() => Open());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Entries_of_a_later_term_continue_the_snapshot_only_if_the_lost_one_was_committed(bool isCommitted)
    {
        HardState state = Voted with { Commit = new LogIndex(isCommitted ? 2u : 1) };
        Fill(At(2, 2), Append(1, 1), Append(isCommitted ? 2 : 3, 2), Append(3, 3) with { State = state });
        Flip(1, SegmentHeader.Size + FrameSize);

        if (isCommitted) ShouldStartWith(3, 3);
        else Should.Throw<NodeStartException>(() => Open());
    }

    [Fact]
    public void A_salvage_reads_the_only_segment_without_its_header_and_its_first_frame()
    {
        Fill(At(1, 2), Appends(1, 4));
        _disk[Segment(1)] = [.. new byte[128], .. _disk[Segment(1)][128..]];

        ShouldSalvage(4, of: 4).Id.ShouldBe(Self.Id);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(6)]
    public void One_intact_snapshot_is_enough_if_the_log_continues_it(ulong damaged)
    {
        Fill(At(1, 6), Appends(1, 12));
        _disk[SnapshotHeader.FileName(new LogIndex(damaged))] = [1, 2, 3];

        StoppedMember member = StoppedMember.Read(_disk)!;

        (member.Last, member.Loss).ShouldBe((At(1, 12), null));
    }

    [Fact]
    public void A_salvage_skips_what_the_snapshot_has_and_names_what_it_drops_later()
    {
        Fill(At(1, 4), Appends(1, 12));
        Flip(1, SegmentHeader.Size);
        Flip(2, SegmentHeader.Size + (2 * FrameSize));

        StoppedMember member = ShouldSalvage(6, of: 12);

        member.Damage.ShouldStartWith("the log is damaged in segment 0000000000000002.wal at byte 232");
        member.Loss.ShouldEndWith("entry 7 of the log is lost, and all entries from there to 12 are dropped");
    }

    private static LogPosition At(int term, int index) => new(new Term((ulong)term), new LogIndex((ulong)index));

    private static Write Vote() => new(new WriteId(1), Voted, null, null, [], MustSync: true);

    private static Write Append(int term, int index) =>
        Vote() with { Entries = [new Entry(new Term((ulong)term), new LogIndex((ulong)index), EntryKind.NoOp, default)] };

    private static Write[] Appends(int first, int last) => [.. Enumerable.Range(first, last - first + 1).Select(index => Append(1, index))];

    private static string Segment(int number) => SegmentHeader.FileName((ulong)number);

    private static NodeSnapshot SnapshotAt(LogPosition last) => new(last, MemberTable.OfFirst([Self]).ToBytes(), StoreRoot.Empty);

    private NodeStorage Open() =>
        NodeStorage.Open(_disk, Identity, SnapshotAt(LogPosition.Start), salt: 0x5A17, SegmentHeader.Size + (4 * FrameSize));

    private void Fill(LogPosition snapshot, params Write[] writes)
    {
        NodeStorage storage = Open();
        foreach (Write write in writes) storage.Log.Append([write]);
        storage.Log.MarkEnd();
        storage.Snapshots.Save(SnapshotAt(snapshot), keepFrom: LogIndex.Zero);
    }

    private void Flip(int segment, int at)
    {
        byte[] bytes = _disk[Segment(segment)];
        bytes[at] ^= (byte)(1 << (at % 7));
        _disk[Segment(segment)] = bytes;
    }

    private void ShouldStartWith(int first, int last)
    {
        RecoveredLog log = Open().Recovered;
        log.Entries.Select(entry => (int)entry.Index.Value).ShouldBe(Enumerable.Range(first, last - first + 1));
        (log.State.Term, log.State.Vote).ShouldBe((Voted.Term, Voted.Vote));
        log.SkippedDamage.ShouldNotBeNull();
    }

    private StoppedMember ShouldSalvage(int entries, int of)
    {
        StoppedMember member = StoppedMember.Read(_disk)!;
        member.Damage.ShouldNotBeNull();
        ((int)member.Last.Index.Value, member.Loss is null).ShouldBe((entries, entries == of), member.Damage);
        return member;
    }
}
