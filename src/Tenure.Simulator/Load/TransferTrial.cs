using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Faults;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>A follower misses many writes, and must then catch up in about the time that its link needs for them.</summary>
internal sealed class TransferTrial(LoadedCluster cluster, NodeMachine leader, RandomStream random)
{
    public const int Values = 100;

    /// <summary>How much longer than the link's time a transfer may take.</summary>
    private const double MaxOverhead = 1.15;

    /// <summary>The time to dial, and to find out what the follower needs.</summary>
    private static readonly TimeSpan TimeToBegin = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(2);

    private readonly NodeMachine _follower = random.Pick(cluster.Others(leader));
    private readonly int _valueBytes = (6 + random.Below(10)) << 10;

    public void Run()
    {
        cluster.AddLateHolder(leader);
        LogIndex missed = MissWrites();
        if (random.Chance(500)) cluster.LimitUplink(leader, cluster.Scenario.BytesPerSecond);
        else cluster.LimitDownlink(_follower, cluster.Scenario.BytesPerSecond);

        TimeSpan linkTime = TimeFor(Values * _valueBytes);
        TimeSpan timeout = (linkTime * MaxOverhead) + TimeToBegin;
        cluster.Transfers.MaxRepeatedBytes = 16 << 10;

        // The leader keeps only a few entries here. If those after the snapshot were lost, it would rightly send another snapshot.
        TimeSpan latestBreak = cluster.Scenario.Kind == LoadKind.Snapshot ? linkTime / 2 : linkTime;
        if (random.Chance(400)) timeout += BreakConnections(after: random.Between(linkTime / 4, latestBreak));
        Note($"needs {linkTime.TotalSeconds:0.000} s of its link");
        cluster.Demand(
            TransferMeter.Name, $"member {_follower.Id} does not catch up", timeout, () => _follower.Process?.Core.Applied >= missed);
        Note("the transfer is over");
    }

    /// <summary>Runs until the follower starts again, and returns the last of the writes.</summary>
    private LogIndex MissWrites()
    {
        Kill absence = new(cluster.Now, Absence, new Victim(IsLeader: false, _follower.Number));
        cluster.Faults.Schedule([absence]);
        Bytes value = Bytes.Utf8(new string('v', _valueBytes));
        cluster.Commit(Enumerable.Range(0, Values).Select(number => new PutCommand(Texts.Key($"{RefusedWrites.Prefix}{number}"), value)));
        LogIndex missed = leader.Process!.Core.Applied;

        // The follower will have to serve a lease and a permission that it does not know yet.
        cluster.AddHolder(_follower);
        cluster.RunUntil(absence.End);
        return missed;
    }

    /// <summary>Returns the time that this may cost: one frame is lost, and the members must dial and notice that.</summary>
    private TimeSpan BreakConnections(TimeSpan after)
    {
        int frameBytes = cluster.Scenario.Kind == LoadKind.Snapshot
            ? SnapshotTask.MaxPartBytes
            : cluster.Scenario.Nodes.RaftOptions(leader.Id).MaxAppendBytes;
        cluster.Faults.Schedule([new BrokenConnection(cluster.Now + after, new Victim(IsLeader: false, _follower.Number), leader.Number)]);
        cluster.Transfers.MaxRepeatedBytes += frameBytes;
        return TimeFor(frameBytes) + TimeToBegin;
    }

    private TimeSpan TimeFor(int bytes) => TimeSpan.FromSeconds(1) * bytes / cluster.Scenario.BytesPerSecond;

    private void Note(string text) => cluster.World.Observations.Publish(new LoadNoted(_follower.Id, text));
}
