using Tenure.Node.Loop;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Tests.Observation;

public sealed class SentSnapshotTests
{
    [Fact]
    public void A_leader_that_steps_down_counts_a_failure_only_for_the_snapshot_that_has_not_arrived()
    {
        (NodeId fast, NodeId slow) = (new(2), new(3));
        LogBase snapshot = new(LogPosition.Start, Configuration.Empty);
        MonotonicTime start = new(0);
        Outbox outbox = new();
        SnapshotSending sending = new(outbox, timeout: TimeSpan.FromSeconds(10));
        TransferCounts arrived = outbox.SentSnapshots.With(fast);
        TransferCounts lost = outbox.SentSnapshots.With(slow);
        sending.Begin(new InstallSnapshot(new NodeId(1), fast, new Term(1), snapshot, Round: 0), start);
        sending.Begin(new InstallSnapshot(new NodeId(1), slow, new Term(1), snapshot, Round: 0), start);
        sending.Read(new SnapshotPartRead(fast, snapshot.Last, 0, new byte[10], Total: 10), round: 0);
        sending.HandleResponse(fast, new SnapshotPartResponseFrame(snapshot.Last, 10), start + TimeSpan.FromSeconds(2));
        (arrived.IsUnderWay, lost.IsUnderWay).ShouldBe((false, true));

        sending.Stop();

        (arrived.Durations.TotalSeconds, arrived.Failures).ShouldBe((2, 0));
        (lost.Durations.Count, lost.Failures, lost.IsUnderWay).ShouldBe((0, 1, false));
    }
}
