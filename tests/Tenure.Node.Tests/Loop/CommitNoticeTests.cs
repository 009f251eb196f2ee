using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Tests.Loop;

public sealed class CommitNoticeTests
{
    private static readonly NodeId Leader = new(1);
    private static readonly NodeId Follower = new(2);

    private readonly List<PeerFrame> _sent = [];
    private readonly CommitNotices _notices;
    private MonotonicTime _now;

    public CommitNoticeTests() => _notices = new CommitNotices((_, frame) => _sent.Add(frame));

    [Fact]
    public void A_write_after_a_pause_is_announced_at_once()
    {
        Write(1);
        _now += CommitNotices.MaxDelay;

        PeerFrame notice = Write(2);

        _sent[^1].ShouldBeSameAs(notice);
        _notices.Due.ShouldBe(MonotonicTime.Never);
    }

    [Fact]
    public void In_a_series_of_writes_the_next_entries_replace_the_notice_and_the_last_notice_is_released()
    {
        Write(1);
        _sent.Clear();

        Write(2);
        Write(3);
        PeerFrame last = Write(4);

        _sent.Count.ShouldBe(3);
        _notices.Due.ShouldBe(_now + CommitNotices.MaxDelay);
        _notices.Release();
        _sent[3..].ShouldBe([last]);
        _notices.Due.ShouldBe(MonotonicTime.Never);
    }

    [Fact]
    public void Later_notices_do_not_extend_the_wait()
    {
        Write(1);
        Write(2);
        MonotonicTime due = _notices.Due;
        _now += CommitNotices.MaxDelay / 2;

        Send(Request([], commit: 3));

        _notices.Due.ShouldBe(due);
    }

    [Fact]
    public void A_heartbeat_does_not_wait()
    {
        Write(1);
        Write(2);

        PeerFrame heartbeat = Send(Request([], commit: 2, round: 2));

        _sent[^1].ShouldBeSameAs(heartbeat);
    }

    [Fact]
    public void A_follower_that_forwards_proposals_gets_every_notice_at_once()
    {
        Write(1);
        _notices.ProposalArrived(Follower, _now);

        PeerFrame notice = Write(2);

        _sent[^1].ShouldBeSameAs(notice);
    }

    [Fact]
    public void Another_message_follows_the_notice_that_waited()
    {
        Write(1);
        PeerFrame notice = Write(2);

        PeerFrame other = Send(new TimeoutNow(Leader, Follower, new Term(1)));

        _sent[^2..].ShouldBe([notice, other]);
    }

    private static AppendRequest Request(Entry[] entries, ulong commit, ulong round = 1) =>
        new(Leader, Follower, new Term(1), LogPosition.Start, entries, new LogIndex(commit), round);

    /// <summary>Sends an entry and then its notice, which it returns.</summary>
    private RaftFrame Write(ulong index)
    {
        Send(Request([new Entry(new Term(1), new LogIndex(index), EntryKind.Command, default)], commit: index - 1));
        return Send(Request([], commit: index));
    }

    private RaftFrame Send(Message message)
    {
        RaftFrame frame = new(message);
        _notices.Send(Follower, frame, _now);
        return frame;
    }
}
