using Tenure.Simulator.Faults;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>Importers offer more than the cluster can take, for longer than a request's timeout. Meanwhile one member may fail.</summary>
internal sealed class ImportTrial(LoadedCluster cluster, NodeMachine leader, RandomStream random)
{
    public const string Name = "write-progress";

    public static readonly TimeSpan Length = TimeSpan.FromSeconds(12);

    /// <summary>How many times slower than the others the slow follower is.</summary>
    private const int Slowness = 2;

    /// <summary>Confirmed writes must use this much of what the link or the loop can do.</summary>
    private const double MinShare = 0.5;

    /// <summary>The end of the import, when the members have adapted to it, and its first writes could have timed out.</summary>
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan MaxSmallWriteTime = TimeSpan.FromSeconds(3);

    /// <summary>Enough for the slowest follower to get and apply the whole import.</summary>
    private static readonly TimeSpan TimeToCatchUp = 5 * Length;

    private readonly SimulatedWorld _world = cluster.World;
    private readonly LoadKind _kind = cluster.Scenario.Kind;
    private readonly NodeMachine _slow = random.Pick(cluster.Others(leader));

    public void Run()
    {
        NodeMachine? victim = random.Chance(400) ? random.Pick(_world.Machines) : null;
        if (victim != leader) cluster.AddLateHolder(leader);
        if (victim is not null) cluster.Faults.Schedule([DrawFault(victim)]);

        int valueBytes = _kind == LoadKind.SlowApplying ? 16 : 1024 << random.Below(6);
        TimeSpan writeTime = _kind == LoadKind.SlowApplying ? LimitLoops() : LimitLinks(valueBytes);
        if (victim is null) cluster.Transfers.MaxRepeatedBytes = 0;
        NodeMachine[] members = random.Chance(300) ? [.. _world.Machines] : [random.Pick(_world.Machines)];
        Importer[] importers = StartImporters(members, valueBytes, writeTime);

        cluster.RunUntil(cluster.Now + Length - Measured);
        if (victim is null && _kind == LoadKind.FullUplinks && members is [var importing]) DemandSmallWrite(importing);
        int before = importers.Sum(importer => importer.Confirmed);
        cluster.RunUntil(cluster.Now + Measured);
        bool isOnlyAtSlow = _kind != LoadKind.FullUplinks && members is [var only] && only == _slow;
        TimeSpan used = (importers.Sum(importer => importer.Confirmed) - before) * writeTime * (isOnlyAtSlow ? Slowness : 1);
        if (victim is null) DemandThroughput(used / Measured);
        DemandCatchUp();
    }

    /// <summary>Returns the time that the leader's uplink needs for one write.</summary>
    private TimeSpan LimitLinks(int valueBytes)
    {
        int bandwidth = cluster.Scenario.BytesPerSecond;
        int fastFollowers = _world.Machines.Count - (_kind == LoadKind.SlowFollower ? 2 : 1);
        foreach (NodeMachine member in _world.Machines) cluster.LimitUplink(member, bandwidth * fastFollowers);
        if (_kind == LoadKind.SlowFollower)
        {
            cluster.LimitDownlink(_slow, bandwidth / Slowness);
            Note(_slow, "has a slow link");
        }

        return TimeSpan.FromSeconds(1) * valueBytes / bandwidth;
    }

    /// <summary>Returns the time that the leader needs for one write.</summary>
    private TimeSpan LimitLoops()
    {
        TimeSpan entry = random.Between(TimeSpan.FromMilliseconds(4), TimeSpan.FromMilliseconds(10));
        foreach (NodeMachine member in _world.Machines)
            member.Work = new WorkTimes(member == _slow ? Slowness * entry : entry, TimeSpan.FromMilliseconds(10));
        Note(_slow, "applies slowly");
        return entry;
    }

    private Importer[] StartImporters(NodeMachine[] members, int valueBytes, TimeSpan writeTime)
    {
        int writers = 1 + (int)(random.Between(TimeSpan.FromSeconds(1), Length) / writeTime / members.Length);
        return [.. members.Select(member =>
        {
            Note(member, $"{writers} writers of {valueBytes} bytes");
            Importer importer = new(_world, cluster.Transport, member, valueBytes, until: cluster.Now + Length);
            importer.Start(writers);
            return importer;
        })];
    }

    private Fault DrawFault(NodeMachine member)
    {
        TimeSpan at = cluster.Now + random.Between(TimeSpan.Zero, Length / 2);
        TimeSpan length = random.Between(Length / 5, Length / 2);
        Victim victim = new(IsLeader: false, member.Number);
        NetworkPartition isolation = new(at, length, victim, PartitionShape.Isolate);
        return random.Pick<Fault>([new Kill(at, length, victim), new Pause(at, length, victim), isolation]);
    }

    private void DemandThroughput(double share)
    {
        string text = $"confirmed writes use {share:0%} of the capacity";
        Note(leader, text);
        if (share < MinShare) _world.Observations.Report(new Violation(Name, text));
    }

    /// <summary>A campaign needs such writes, so they must not wait behind all large ones.</summary>
    private void DemandSmallWrite(NodeMachine member)
    {
        bool isConfirmed = false;
        PutCommand put = new(Bytes.Utf8("small"), Bytes.Empty);
        cluster.Transport.Call(member, new ProposeCall(put), reply => isConfirmed = reply is CommandReply);
        _world.Scheduler.After(MaxSmallWriteTime, () =>
        {
            if (!isConfirmed) _world.Observations.Report(new Violation(Name, $"a small write at member {member.Id} waits for the import"));
        });
    }

    private void DemandCatchUp() => cluster.Demand(Name, "the members do not catch up after the import", TimeToCatchUp, () =>
        _world.Leader?.Process!.Core.Commit is { } commit
        && _world.Machines.All(member => member.Process?.Core is { PendingProposals: 0 } core && core.Applied == commit));

    private void Note(NodeMachine member, string text) => _world.Observations.Publish(new LoadNoted(member.Id, text));
}
