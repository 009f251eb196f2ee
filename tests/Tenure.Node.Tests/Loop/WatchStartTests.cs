using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Node.Watches;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>When a watch begins that wants to see the past, on three members of which one lags.</summary>
public sealed class WatchStartTests
{
    private static readonly KeyRange Key = KeyRange.Single(Bytes.Utf8("a"));

    private readonly CoreCluster _cluster = new(3);
    private readonly LastWakeUp _watcher = new();

    [Fact]
    public void It_does_not_show_what_the_cluster_has_forgotten_and_this_member_has_not()
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore lagging = _cluster.Follower;
        Put(leader, 4);
        _cluster.RunUntil(() => lagging.Applied == leader.Applied, "the follower to catch up");
        _cluster.Loses = (to, frame) => to == lagging.Id && frame is RaftFrame { Message: AppendRequest { Entries.Length: > 0 } };
        _cluster.Finish(_cluster.Propose(leader, new CompactCommand(new Revision(4)))).ShouldBeOfType<CompactResult>();

        lagging.Handle(new WatchAdded(Key, _watcher, SeesPast: true), _cluster.Now);
        _cluster.Run(TimeSpan.FromMilliseconds(50));
        _watcher.WakeUp.ShouldBeNull();

        _cluster.Loses = (_, _) => false;
        _cluster.RunUntil(() => _watcher.WakeUp is not null, "the watcher to begin");
        _watcher.WakeUp!.Root.CompactRevision.ShouldBe(new Revision(4));
    }

    [Fact]
    public void It_shows_what_there_is_where_the_member_is_cut_off()
    {
        NodeCore leader = _cluster.ElectLeader();
        Put(leader, 1);
        NodeCore alone = _cluster.Follower;
        _cluster.CutOff(alone);

        alone.Handle(new WatchAdded(Key, _watcher, SeesPast: true), _cluster.Now);

        _cluster.RunUntil(() => _watcher.WakeUp is not null, "the watcher to begin");
        alone.Leader.ShouldBe(NodeId.None, "it waited for as long as there could be an answer");
    }

    [Fact]
    public void It_does_not_begin_after_it_has_ended()
    {
        NodeCore leader = _cluster.ElectLeader();
        leader.Handle(new WatchAdded(Key, _watcher, SeesPast: true), _cluster.Now);
        leader.Handle(new WatchRemoved(Key, _watcher), _cluster.Now);

        Put(leader, 1);

        _watcher.WakeUp.ShouldBeNull();
    }

    private void Put(NodeCore leader, int times)
    {
        for (int i = 0; i < times; i++) _cluster.Finish(_cluster.Propose(leader, new PutCommand(Bytes.Utf8("a"), Bytes.Utf8($"{i}"))));
    }

    private sealed class LastWakeUp : IWatcher
    {
        public WakeUp? WakeUp { get; private set; }

        public void Wake(WakeUp wakeUp) => WakeUp = wakeUp;
    }
}
