using Tenure.Node.Loop;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Tests.Loop;

public sealed class ReadHandlerTests
{
    private static readonly MonotonicTime Deadline = new(1000);

    [Fact]
    public void A_read_that_a_leader_confirmed_times_out_where_its_entries_never_come()
    {
        ReadHandler handler = new(lastRound: 0);
        Waiter read = new();
        handler.Add(read);
        handler.Decided(new ReadOutcome(handler.BeginRound(MonotonicTime.Zero), new LogIndex(100)));
        handler.Applied(new LogIndex(99), new MonotonicTime(1));

        handler.HasOpen.ShouldBeTrue("somebody must look when it is due");
        handler.Expire(Deadline);

        read.Failure.ShouldBe(NodeFailure.TimedOut);
        handler.Applied(new LogIndex(100), Deadline);
        read.IsConfirmed.ShouldBeFalse();
        handler.HasOpen.ShouldBeFalse();
    }

    [Fact]
    public void A_read_that_arrives_during_a_round_waits_for_the_next()
    {
        ReadHandler handler = new(lastRound: 0);
        Waiter early = new(), late = new();
        handler.Add(early);
        ReadId running = handler.BeginRound(MonotonicTime.Zero);
        handler.Add(late);

        handler.Decided(new ReadOutcome(running, new LogIndex(1)));
        handler.Applied(new LogIndex(1), new MonotonicTime(1));

        early.IsConfirmed.ShouldBeTrue();
        late.IsConfirmed.ShouldBeFalse();
        handler.WantsRound.ShouldBeTrue();
    }

    /// <summary>
    /// etcd issue 20418: a round that was repeated had the number of the failed one. The leader's late response to the
    /// first one then confirmed reads that had begun after it.
    /// </summary>
    [Fact]
    public void A_late_response_to_a_round_that_failed_confirms_no_read_that_joined_its_repetition()
    {
        ReadHandler handler = new(lastRound: 0);
        handler.Add(new Waiter());
        ReadId failed = handler.BeginRound(MonotonicTime.Zero);
        handler.Decided(new ReadOutcome(failed, null));
        Waiter late = new();
        handler.Add(late);
        handler.Release();
        ReadId repeated = handler.BeginRound(MonotonicTime.Zero);

        handler.Decided(new ReadOutcome(failed, new LogIndex(1)));
        handler.Applied(new LogIndex(1), new MonotonicTime(1));
        late.IsConfirmed.ShouldBeFalse();

        handler.Decided(new ReadOutcome(repeated, new LogIndex(2)));
        handler.Applied(new LogIndex(2), new MonotonicTime(1));
        late.IsConfirmed.ShouldBeTrue();
    }

    private sealed class Waiter : Confirmation
    {
        public NodeFailure? Failure { get; private set; }

        public bool IsConfirmed { get; private set; }

        public override bool IsOver(MonotonicTime now) => now >= Deadline;

        public override void Confirmed(MonotonicTime now) => IsConfirmed = true;

        public override void Failed(NodeFailure failure) => Failure = failure;
    }
}
